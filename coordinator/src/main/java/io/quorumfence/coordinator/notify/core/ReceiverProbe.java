package io.quorumfence.coordinator.notify.core;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Schedules one coordinator's probes of one receiver and keeps the result, so that operators learn of a broken receiver
 * before a message is lost. The first probe is due at once.
 */
final class ReceiverProbe {
    private static final long PERIOD_NS = TimeUnit.DAYS.toNanos(1);
    private static final long RETRY_MIN_NS = TimeUnit.SECONDS.toNanos(20);

    /** Frequent failed logins would lock the account. */
    private static final long RETRY_MAX_NS = TimeUnit.MINUTES.toNanos(15);

    private String trouble = "";
    private long pauseNs;
    private long dueNs;

    /** Returns whether a probe is due. No other is until it has ended. */
    boolean begin(long nowNs) {
        boolean isDue = nowNs >= dueNs;
        if (isDue) {
            dueNs = Long.MAX_VALUE;
        }
        return isDue;
    }

    /** @param found empty if the receiver can be reached */
    void end(String found, long nowNs) {
        trouble = found;
        pauseNs = found.isEmpty() ? 0 : Math.min(RETRY_MAX_NS, Math.max(RETRY_MIN_NS, 2 * pauseNs));
        dueNs = nowNs + (found.isEmpty() ? PERIOD_NS : pauseNs);
    }

    /** An accepted message shows more than a probe does. */
    void succeeded() {
        trouble = "";
    }

    @Nullable
    String trouble() {
        return trouble.isEmpty() ? null : trouble;
    }
}
