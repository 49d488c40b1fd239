package io.quorumfence.agent.fencing.cluster;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators why Hazelcast's TLS handshakes fail. One line in ten minutes spares the log. Any thread. */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long GAP_NS = TimeUnit.MINUTES.toNanos(10);
    private static final int REASON_MAX = 200;

    private final LongSupplier nowNs;
    private long nextNs;
    private long total;

    RefusalLog(LongSupplier nowNs) {
        this.nowNs = nowNs;
        nextNs = nowNs.getAsLong();
    }

    /** @param reason may quote the peer */
    synchronized void refused(InetAddress peer, String reason) {
        total++;
        if (nowNs.getAsLong() - nextNs >= 0) {
            nextNs = nowNs.getAsLong() + GAP_NS;
            LOG.warn(
                    "Hazelcast connection with {} refused: {}. Refused so far: {}; at most one is logged in 10 minutes",
                    peer.getHostAddress(),
                    reason.substring(0, Math.min(REASON_MAX, reason.length())).replaceAll("[^ -~]+", " "),
                    total);
        }
    }
}
