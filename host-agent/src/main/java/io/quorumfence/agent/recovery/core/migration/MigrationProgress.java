package io.quorumfence.agent.recovery.core.migration;

import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import java.util.Optional;

/**
 * Derives the rate and the progress of one migration from its statistics.
 *
 * <p>The remaining memory is no measure of progress, because it falls to almost nothing in every pass. A migration
 * makes progress while it sends a pass that is smaller than all earlier ones.
 */
final class MigrationProgress {
    private static final double SMALLER = 0.95;
    private static final double RATE_WINDOW_MS = 3_000;

    private MigrationJob job;
    private long seenMs;
    private long passBegunMs;
    private long passBytes;
    private long smallestPassBytes;
    private boolean isShrinking = true;
    private long progressMs;
    private long flowedMs;
    private double bytesPerSecond;

    /** An agent that adopts a migration does not know its earlier passes, and counts the current one as progress. */
    MigrationProgress(MigrationJob first, long nowMs) {
        job = first;
        seenMs = nowMs;
        passBegunMs = nowMs;
        progressMs = nowMs;
        flowedMs = nowMs;
        passBytes = first.totalBytes();
        smallestPassBytes = passBytes;
    }

    void observe(MigrationJob next, long nowMs) {
        long sent = Math.max(0, next.sentBytes() - job.sentBytes());
        long passes = next.pass() - job.pass();
        if (passes > 0) {
            // Several passes may have ended since the last look, and a part of the new one is already sent.
            passBytes = Math.max(next.remainingBytes(), (sent + next.remainingBytes() - job.remainingBytes()) / passes);
            passBegunMs = nowMs;
            isShrinking = passBytes < SMALLER * smallestPassBytes;
            smallestPassBytes = isShrinking ? passBytes : smallestPassBytes;
        }
        if (sent > 0 || next.remainingBytes() < job.remainingBytes()) {
            flowedMs = nowMs;
            progressMs = isShrinking ? nowMs : progressMs;
        }
        if (nowMs > seenMs) {
            double weight = bytesPerSecond == 0 ? 1 : Math.min(1, (nowMs - seenMs) / RATE_WINDOW_MS);
            bytesPerSecond += weight * (sent * 1000.0 / (nowMs - seenMs) - bytesPerSecond);
        }
        job = next;
        seenMs = nowMs;
    }

    MigrationJob job() {
        return job;
    }

    long progressMs() {
        return progressMs;
    }

    /** When qemu last sent anything. */
    long flowedMs() {
        return flowedMs;
    }

    long bytesPerSecond() {
        return Math.round(bytesPerSecond);
    }

    /** How long the whole current pass takes at the current rate. */
    long passMs() {
        return bytesPerSecond < 1 ? 0 : (long) (passBytes * 1000.0 / bytesPerSecond);
    }

    /**
     * Empty unless the migration converges.
     *
     * @param usedBytes the memory that the guest has used; the first pass skips the rest
     */
    Optional<Long> leftMs(long usedBytes) {
        double gain = bytesPerSecond - job.dirtyBytesPerSecond();
        if (!isShrinking || gain < 1 || flowedMs != seenMs) {
            return Optional.empty();
        }
        long unsent = job.pass() <= 1 && usedBytes > job.sentBytes()
                ? Math.min(job.remainingBytes(), usedBytes - job.sentBytes())
                : job.remainingBytes();
        double changed = job.dirtyBytesPerSecond() * ((seenMs - passBegunMs) / 1000.0);
        return Optional.of((long) ((unsent + changed) * 1000 / gain));
    }
}
