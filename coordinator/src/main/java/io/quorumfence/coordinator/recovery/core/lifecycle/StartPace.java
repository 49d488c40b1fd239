package io.quorumfence.coordinator.recovery.core.lifecycle;

import java.util.concurrent.TimeUnit;

/** Keeps booting VMs from overloading a storage that is slow: it allows one start request every two latencies. */
final class StartPace {
    private static final long GAP_MAX_NS = TimeUnit.SECONDS.toNanos(10);
    /** One quick answer of a busy storage does not release all waiting VMs. */
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(5);

    /** One slow answer stays in the statuses for about so long. It says nothing about the next one. */
    private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(2);

    /** When the storage was first seen slow after it had been quick, and when last. */
    private long firstNs = Long.MIN_VALUE;

    private long lastNs = Long.MIN_VALUE;
    private long slowUntilNs = Long.MIN_VALUE;
    private long gapNs;
    private long nextNs = Long.MIN_VALUE;

    /** Returns whether the storage has just become slow. */
    boolean observe(Pass pass) {
        if (pass.facts.storageLatencyMs() < pass.settings.slowStorage().toMillis()) {
            firstNs = pass.nowNs > lastNs + HOLD_NS ? Long.MAX_VALUE : firstNs;
            return false;
        }
        firstNs = Math.min(firstNs, pass.nowNs);
        lastNs = pass.nowNs;
        if (pass.nowNs < firstNs + ANSWER_NS) {
            return false;
        }
        boolean wasSlow = isSlow(pass.nowNs);
        slowUntilNs = pass.nowNs + HOLD_NS;
        gapNs = Math.min(GAP_MAX_NS, 2 * TimeUnit.MILLISECONDS.toNanos(pass.facts.storageLatencyMs()));
        return !wasSlow;
    }

    boolean isSlow(long nowNs) {
        return nowNs < slowUntilNs;
    }

    /** Takes a turn if one is due. */
    boolean take(long nowNs) {
        if (isSlow(nowNs) && nowNs < nextNs) {
            return false;
        }
        nextNs = nowNs + gapNs;
        return true;
    }
}
