package io.quorumfence.agent.storage;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.BeatMarks;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the unconfirmed catalog changes that beats carry ({@link BeatMarks}) between a storage worker and recovery.
 * Used on the worker's thread. An exception in recovery is logged and goes no further: it would shut every worker, and
 * the host would lose its lease.
 */
record MarkExchange(Supplier<BeatMarks> source, BiConsumer<HostId, BeatMarks> sink) {
    static final MarkExchange NONE = new MarkExchange(() -> BeatMarks.NONE, (host, marks) -> {});

    private static final Logger LOG = LoggerFactory.getLogger(MarkExchange.class);

    BeatMarks own() {
        try {
            return source.get();
        } catch (RuntimeException e) {
            LOG.error("beat is written without marks", e);
            return BeatMarks.NONE;
        }
    }

    void read(HostId host, BeatMarks marks) {
        try {
            sink.accept(host, marks);
        } catch (RuntimeException e) {
            LOG.error("marks of a beat were not taken host={}", host, e);
        }
    }
}
