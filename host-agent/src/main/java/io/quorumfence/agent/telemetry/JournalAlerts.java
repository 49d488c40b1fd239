package io.quorumfence.agent.telemetry;

import io.quorumfence.agent.journal.JournalAlarm;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the troubles of a journal, and keeps them as alerts. Thread-safe. */
final class JournalAlerts implements JournalAlarm {
    /** A torn or lost entry is over at once. Its alert stands for this long, so that a scrape sees it. */
    static final long KEPT_NS = TimeUnit.MINUTES.toNanos(1);

    /** A busy disk stalls for a few seconds now and then. */
    static final long STUCK_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(JournalLog.class);

    private record Trouble(String text, long fromNs, long untilNs) {}

    private final String which;
    private final HostId self;
    private final LongSupplier clockNs;
    private final Map<String, Trouble> troubles = new ConcurrentHashMap<>();

    JournalAlerts(String which, HostId self, LongSupplier clockNs) {
        this.which = which;
        this.self = self;
        this.clockNs = clockNs;
    }

    @Override
    public void raised(String code, String text) {
        LOG.error("{}: {}: {}", which, code, text);
        long nowNs = clockNs.getAsLong();
        troubles.put(
                code,
                new Trouble(
                        "On " + self + ", " + text + ".",
                        code.equals(STUCK) ? nowNs + STUCK_NS : nowNs,
                        code.equals(TORN) ? nowNs + KEPT_NS : Long.MAX_VALUE));
    }

    @Override
    public void cleared(String code) {
        LOG.info("{}: {} is over", which, code);
        long untilNs = clockNs.getAsLong() + (code.equals(LOST) ? KEPT_NS : 0);
        troubles.computeIfPresent(code, (same, old) -> new Trouble(old.text(), old.fromNs(), untilNs));
    }

    List<StatusMessage.Alert> standing() {
        long nowNs = clockNs.getAsLong();
        return troubles.entrySet().stream()
                .filter(one -> one.getValue().fromNs() <= nowNs
                        && nowNs < one.getValue().untilNs())
                .map(one -> StatusMessage.Alert.of(one.getKey(), one.getValue().text(), AlertSubject.of(self)))
                .toList();
    }
}
