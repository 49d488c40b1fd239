package io.quorumfence.step;

import java.time.Duration;

/**
 * Slows work down that is asked for all the time, and lets a burst after a quiet time pass at once. Each piece of work
 * owes a pause, and a quiet time pays for pauses in advance. One thread uses it.
 */
public final class BurstLimit {
    private final long creditNs;
    private long dueNs;

    /** @param credit the most that a quiet time can pay for; it is all there at the beginning */
    public BurstLimit(Duration credit, long nowNs) {
        creditNs = credit.toNanos();
        dueNs = nowNs - creditNs;
    }

    /** A piece of work owes this pause. One that did not wait for the earlier pauses owes them no longer. */
    public void owe(long pauseNs, long nowNs) {
        dueNs = nowNs - Math.min(creditNs, Math.max(0, nowNs - dueNs)) + pauseNs;
    }

    /** How long the next piece must wait. */
    public long waitMs(long nowNs) {
        return Math.max(0, Duration.ofNanos(dueNs - nowNs).toMillis());
    }
}
