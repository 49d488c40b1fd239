package io.quorumfence.agent.vm.core.migration;

import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import java.util.Optional;

/**
 * Derives the rate and the progress of one migration from its statistics.
 *
 * <p>The remaining memory shows the true backlog only just after qemu has added what the guest has changed. qemu 7.2
 * does that when it has sent all the rest, and qemu 10 also every 5 s, so the number of these counts means nothing. A
 * migration makes progress while its backlog falls below the lowest one by a twentieth of the bytes sent since.
 */
final class MigrationProgress {
    private static final double LEAST_GAIN = 0.05;
    private static final double RATE_WINDOW_MS = 3_000;

    private MigrationJob job;
    private long seenMs;
    private long countedMs;
    private long backlogBytes;
    private long lowestBytes;
    private long sentAtLowestBytes;
    private boolean isShrinking = true;
    private long progressMs;
    private long flowedMs;
    private double bytesPerSecond;

    /** An agent that adopts a migration does not know its earlier passes, and counts the current one as progress. */
    MigrationProgress(MigrationJob first, long nowMs) {
        job = first;
        seenMs = nowMs;
        countedMs = nowMs;
        progressMs = nowMs;
        flowedMs = nowMs;
        backlogBytes = first.totalBytes();
        lowestBytes = backlogBytes;
    }

    void observe(MigrationJob next, long nowMs) {
        long sent = Math.max(0, next.sentBytes() - job.sentBytes());
        long counts = next.pass() - job.pass();
        if (counts > 0) {
            // qemu may have counted several times since the last look, and a part of the backlog is already sent.
            backlogBytes =
                    Math.max(next.remainingBytes(), (sent + next.remainingBytes() - job.remainingBytes()) / counts);
            countedMs = nowMs;
            long spentBytes = Math.min(lowestBytes, next.sentBytes() - sentAtLowestBytes);
            isShrinking = lowestBytes - backlogBytes > LEAST_GAIN * spentBytes;
            // The backlog may have grown until the throttle was high enough.
            if (isShrinking || (next.throttlePercent() > job.throttlePercent() && backlogBytes > lowestBytes)) {
                lowestBytes = backlogBytes;
                sentAtLowestBytes = next.sentBytes();
            }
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

    /** How long the latest backlog takes at the current rate. */
    long passMs() {
        return bytesPerSecond < 1 ? 0 : (long) (backlogBytes * 1000.0 / bytesPerSecond);
    }

    /** The share of the sent memory that the guest does not change again. Negative if the backlog grows. */
    double gain() {
        return bytesPerSecond < 1 ? 0 : 1 - job.dirtyBytesPerSecond() / bytesPerSecond;
    }

    boolean isGaining() {
        return gain() > LEAST_GAIN;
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
        double changed = job.dirtyBytesPerSecond() * ((seenMs - countedMs) / 1000.0);
        return Optional.of((long) ((unsent + changed) * 1000 / gain));
    }
}
