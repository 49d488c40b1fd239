package io.quorumfence.coordinator.cloudstack.core;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells the planner whether LINSTOR has evicted a host that has returned, so that CloudStack is not told to use a host
 * that has lost its storage. If LINSTOR has not answered for five minutes, no host counts as evicted.
 */
final class Evictions {
    private static final long PAUSE_NS = SECONDS.toNanos(10);
    private static final long VALID_NS = SECONDS.toNanos(30);
    /** An eviction stays known while the controller moves. */
    private static final long KEPT_NS = MINUTES.toNanos(5);

    private static final long NEVER = Long.MIN_VALUE / 2;

    private List<CloudPool> pools = List.of();
    private boolean isReading;
    private long readNs = NEVER;
    private long answeredNs = NEVER;

    /** Whether a reading is to begin now. */
    boolean begins(long nowNs) {
        boolean isDue = !isReading && nowNs - readNs >= PAUSE_NS;
        isReading |= isDue;
        return isDue;
    }

    /** The pools are null if CloudStack did not list them. */
    void read(@Nullable List<CloudPool> found, long nowNs) {
        isReading = false;
        readNs = nowNs;
        if (found != null && found.stream().allMatch(pool -> pool.outage().isEmpty())) {
            answeredNs = nowNs;
            pools = found;
        } else if (nowNs - answeredNs > KEPT_NS) {
            pools = found == null ? List.of() : found;
        }
    }

    boolean isCurrent(long nowNs) {
        return nowNs - readNs < VALID_NS;
    }

    Optional<String> of(CloudHost host) {
        return pools.stream().filter(pool -> pool.hasEvicted(host)).findFirst().flatMap(pool -> pool.refusal(host));
    }
}
