package io.quorumfence.agent.alert;

import io.quorumfence.agent.host.Periodic;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage.Alert;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The alerts of an agent, keyed by code and subject. Sources only say what stands. A periodic job finds out
 * what has begun, changed or ended, and reports that in order. Any thread may call it, and no call blocks.
 */
public final class AlertLedger {
    /** A new text is reported once it has stayed the same for this long, so that a countdown is reported once. */
    static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final Duration PERIOD = Duration.ofMillis(500);

    /** With more alerts of one code about VMs, a storage's stall would overflow the receivers' queues. */
    private static final int SINGLES_MAX = 4;

    /** @param isRest it stands for all further alerts of that code about VMs */
    record Key(String code, AlertSubject subject, boolean isRest) {
        Key(String code, AlertSubject subject) {
            this(code, subject, false);
        }

        Key rest() {
            return new Key(code, new AlertSubject(subject.host(), List.of()), true);
        }

        static Key of(Alert alert) {
            List<VmId> vms = Stream.ofNullable(alert.vms())
                    .flatMap(List::stream)
                    .map(vm -> VmId.of(vm.vm()))
                    .toList();
            return new Key(
                    alert.code(),
                    new AlertSubject(Optional.ofNullable(alert.host()).map(HostId::new), vms));
        }
    }

    private record Entry(long sinceNs, String reported, String text, long textSinceNs) {}

    private final Supplier<List<Alert>> sources;
    private final Consumer<? super DeliverAlert> changes;
    private final LongSupplier clockNs;
    private final Periodic updates = Periodic.every("alerts", PERIOD, this::update);

    private volatile boolean isStarted;
    /** Replaced, never changed. */
    private volatile Map<Key, Entry> entries = Map.of();

    /** @param changes gets an alert as raised when it begins and when its text changes, and as cleared when it ends */
    public AlertLedger(Supplier<List<Alert>> sources, Consumer<? super DeliverAlert> changes, LongSupplier clockNs) {
        this.sources = sources;
        this.changes = changes;
        this.clockNs = clockNs;
    }

    public void start() {
        isStarted = true;
        updates.runNow();
    }

    /** Reads the sources now: a host that fences itself may be reset before the next period. */
    public void wake() {
        if (isStarted) {
            updates.runNow();
        }
    }

    /** Adds for how long each alert has stood. The status reads the sources itself, to agree with its other fields. */
    public List<Alert> withAges(List<Alert> alerts) {
        Map<Key, Entry> known = entries;
        long nowNs = clockNs.getAsLong();
        return alerts.stream()
                .map(alert -> {
                    Entry entry = known.getOrDefault(
                            Key.of(alert), known.get(Key.of(alert).rest()));
                    return alert.since(entry == null ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs - entry.sinceNs()));
                })
                .toList();
    }

    void update() {
        long nowNs = clockNs.getAsLong();
        Map<Key, String> texts = new LinkedHashMap<>();
        for (Alert alert : sources.get()) {
            Key key = Key.of(alert);
            if (isOneTooMany(key, texts.keySet())) {
                texts.put(
                        key.rest(),
                        "More VMs have the alert " + alert.code() + "; qf explain vm VM shows it for each.");
            } else {
                texts.merge(
                        key,
                        Objects.requireNonNullElse(alert.text(), alert.code()),
                        (first, next) -> Phrases.ended(first) + " " + next);
            }
        }
        // Ends come first, so that a receiver that only looks at the code is left with the alert raised.
        entries.forEach((key, entry) -> {
            if (!texts.containsKey(key)) {
                changes.accept(new DeliverAlert(key.code(), entry.reported(), false, key.subject()));
            }
        });
        Map<Key, Entry> next = new LinkedHashMap<>();
        texts.forEach((key, text) -> next.put(key, updated(key, text, nowNs)));
        entries = next;
    }

    /** An alert that has been reported by itself also ends by itself. */
    private boolean isOneTooMany(Key key, Set<Key> standing) {
        if (key.subject().vms().size() != 1 || entries.containsKey(key) || standing.contains(key)) {
            return false;
        }
        long singles = Stream.concat(entries.keySet().stream(), standing.stream())
                .filter(other -> other.rest().equals(key.rest()))
                .distinct()
                .count();
        return singles >= SINGLES_MAX || entries.containsKey(key.rest());
    }

    private Entry updated(Key key, String text, long nowNs) {
        Entry old = entries.get(key);
        if (old != null && !old.text().equals(text)) {
            return new Entry(old.sinceNs(), old.reported(), text, nowNs);
        }
        if (old != null && (old.reported().equals(text) || nowNs - old.textSinceNs() < SETTLE_NS)) {
            return old;
        }
        changes.accept(new DeliverAlert(key.code(), text, true, key.subject()));
        return new Entry(old == null ? nowNs : old.sinceNs(), text, text, nowNs);
    }
}
