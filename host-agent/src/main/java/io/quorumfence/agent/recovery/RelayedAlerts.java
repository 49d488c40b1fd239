package io.quorumfence.agent.recovery;

import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.recovery.RecoveryCalls.Notice;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Raises the coordinators' recovery alerts through this agent's channels. An alert ends when polls have not named it
 * for a while, so two coordinators that briefly disagree do not make it flap. Thread-safe.
 */
final class RelayedAlerts {
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(5);

    private record Seen(long firstNs, long lastNs) {}

    private final Consumer<LocalCommand> deliver;
    private final Map<Notice, Seen> standing = new LinkedHashMap<>();

    RelayedAlerts(Consumer<LocalCommand> deliver) {
        this.deliver = deliver;
    }

    synchronized void polled(List<Notice> alerts, long nowNs) {
        for (Notice alert : alerts) {
            if (!standing.containsKey(alert)) {
                deliver.accept(new LocalCommand.DeliverAlert(alert.code(), alert.text(), true));
            }
            standing.merge(alert, new Seen(nowNs, nowNs), (old, now) -> new Seen(old.firstNs(), nowNs));
        }
        Map.copyOf(standing).forEach((alert, seen) -> {
            if (nowNs - seen.lastNs() > KEPT_NS) {
                standing.remove(alert);
                deliver.accept(new LocalCommand.DeliverAlert(alert.code(), alert.text(), false));
            }
        });
    }

    /** The agent's status with these alerts added to its own. */
    synchronized JsonObject addTo(JsonObject status, long nowNs) {
        JsonArray all = new JsonArray().addAll(status.getJsonArray("alerts"));
        standing.forEach((alert, seen) -> all.add(JsonObject.of(
                "code",
                alert.code(),
                "text",
                alert.text(),
                "sinceMs",
                TimeUnit.NANOSECONDS.toMillis(nowNs - seen.firstNs()))));
        return status.put("alerts", all);
    }
}
