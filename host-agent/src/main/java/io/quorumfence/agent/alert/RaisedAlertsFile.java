package io.quorumfence.agent.alert;

import io.quorumfence.agent.alert.AlertLedger.Key;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage.Alert;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes alerts on to the receivers and saves those that are raised, so that the next agent can clear the ones that
 * ended during a restart or a reboot. Any thread; only its job waits for the disk.
 */
public final class RaisedAlertsFile {
    /** For a new agent to find a cause that still stands. */
    static final long GRACE_NS = TimeUnit.MINUTES.toNanos(2);

    private static final Logger LOG = LoggerFactory.getLogger(RaisedAlertsFile.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    /** A change ends it. */
    private static final Duration REST = Duration.ofHours(1);
    /** Loading Jackson must not compete with a new agent's first heartbeat. */
    private static final Duration FIRST = Duration.ofSeconds(5);

    record Saved(List<Alert> alerts) {}

    private final Path file;
    private final Consumer<DeliverAlert> receivers;
    private final Map<Key, Alert> raised = new LinkedHashMap<>();
    private final Set<Key> inherited = new LinkedHashSet<>();
    private Saved saved = new Saved(List.of());
    private boolean isLoaded;
    private boolean isResting;
    private volatile @Nullable Periodic saving;

    /** @param receivers must not block */
    public RaisedAlertsFile(Path directory, Consumer<DeliverAlert> receivers) {
        file = directory.resolve("raised-alerts.json");
        this.receivers = receivers;
    }

    public void start(LongSupplier clockNs) {
        long startNs = clockNs.getAsLong();
        Periodic job = new Periodic("raised-alerts", () -> {
            step(clockNs.getAsLong() - startNs);
            return pause();
        });
        saving = job;
        job.runAfter(FIRST);
    }

    private synchronized Duration pause() {
        isResting = inherited.isEmpty() && saved.alerts().equals(List.copyOf(raised.values()));
        return isResting ? REST : PERIOD;
    }

    public synchronized void deliver(DeliverAlert change) {
        Alert alert = Alert.of(change.code(), change.text(), change.subject());
        inherited.remove(Key.of(alert));
        raised.compute(Key.of(alert), (key, old) -> change.raised() ? alert : null);
        receivers.accept(change);
        if (isResting && saving != null) {
            isResting = false;
            saving.runNow();
        }
    }

    void load() {
        isLoaded = true;
        try {
            if (Files.exists(file)) {
                saved = Messages.readResponse(Messages.parse(SmallFile.state(file)), Saved.class);
                saved.alerts().forEach(this::inherit);
            }
        } catch (IOException | InvalidMessage | IllegalArgumentException e) {
            LOG.warn("Alerts of the last agent may stay raised at the receivers: {}", Causes.ofFile(file, e));
        }
    }

    private synchronized void inherit(Alert alert) {
        if (raised.putIfAbsent(Key.of(alert), alert) == null) {
            inherited.add(Key.of(alert));
        }
    }

    /** A failed write is repeated only at the next change. */
    void step(long ageNs) {
        if (!isLoaded) {
            load();
        }
        Saved now = standing(ageNs);
        if (now.equals(saved)) {
            return;
        }
        saved = now;
        try {
            DurableFiles.replace(file, new JsonObject(Messages.toMap(now)).encode());
        } catch (IOException e) {
            LOG.warn("Cannot save the raised alerts for the next start: {}", Causes.ofFile(file, e));
        }
    }

    /** Clears one alert a step, because the receivers' queues are short. */
    private synchronized Saved standing(long ageNs) {
        if (ageNs >= GRACE_NS && !inherited.isEmpty()) {
            Key key = inherited.iterator().next();
            String text = Objects.requireNonNull(raised.get(key)).text();
            deliver(new DeliverAlert(key.code(), Objects.requireNonNullElse(text, key.code()), false, key.subject()));
        }
        return new Saved(List.copyOf(raised.values()));
    }
}
