package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.migration.MigrationStep;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;

/**
 * How qemu sends one guest's memory with auto-converge: all of it in the first pass, and then what the guest has
 * changed, until the rest fits into the allowed pause. {@code SimQemuTest} compares it with recordings of real ones.
 */
final class SimQemu {
    private static final double SECOND_NS = 1e9;
    private static final long TICK_NS = 5_000 * SimCell.MILLI;

    /** qemu's defaults: it throttles after two periods in which the guest changed over half as much as was sent. */
    private static final int FIRST_THROTTLE = 20;

    private static final int THROTTLE_STEP = 10;

    long allowedPauseMs = MigrationJob.DEFAULT_PAUSE_MS;
    int throttleLimitPercent = MigrationStep.LimitThrottle.NONE;
    int throttlePercent;
    double remainingBytes;
    long sendingNs;
    boolean isSwitching;
    boolean isComplete;

    private final boolean countsByClock;
    private long counts;
    private long countsAtTick;
    private double sentBytes;
    private double dirtyBytes;
    private long periodNs;
    private double periodSentBytes;
    private double periodDirtyBytes;
    private int busyPeriods;
    private long dirtyBytesPerSecond;

    /** @param countsByClock as qemu 10, which after the first pass looks for changed memory every 5 s too */
    SimQemu(boolean countsByClock) {
        this.countsByClock = countsByClock;
    }

    void begin(SimLinks.Memory memory) {
        counts = 1;
        remainingBytes = memory.usedMiB() * SimLinks.MIB;
    }

    MigrationJob job(SimLinks.Memory memory, long elapsedMs) {
        return new MigrationJob(
                MigrationJob.State.COPYING,
                counts == 0 ? 0 : (long) (memory.sizeMiB() * SimLinks.MIB),
                (long) remainingBytes,
                (long) sentBytes,
                dirtyBytesPerSecond,
                counts,
                throttlePercent,
                allowedPauseMs,
                elapsedMs);
    }

    void send(SimLinks.Memory memory, double bytesPerSecond, long stepNs) {
        double seconds = stepNs / SECOND_NS;
        double bytes = Math.min(remainingBytes, bytesPerSecond * seconds);
        double hotBytes = memory.hotMiB() * SimLinks.MIB;
        remainingBytes -= bytes;
        sentBytes += bytes;
        periodSentBytes += bytes;
        periodNs += stepNs;
        sendingNs += stepNs;
        if (!isSwitching) {
            double share = memory.byDevice() ? 1 : (100 - throttlePercent) / 100.0;
            dirtyBytes = Math.min(hotBytes, dirtyBytes + memory.dirtyMiBPerSecond() * SimLinks.MIB * seconds * share);
        }
        if (remainingBytes < 1) {
            remainingBytes = 0;
            count(hotBytes, bytesPerSecond);
        } else if (countsByClock && !isSwitching && sendingNs % TICK_NS < stepNs) {
            if (counts > 1 && counts == countsAtTick) {
                count(hotBytes, bytesPerSecond);
            }
            countsAtTick = counts;
        }
    }

    private void count(double hotBytes, double bytesPerSecond) {
        double added = Math.max(0, Math.min(dirtyBytes, hotBytes - remainingBytes));
        counts++;
        remainingBytes += added;
        periodDirtyBytes += added;
        dirtyBytes = 0;
        isComplete = remainingBytes < 1;
        isSwitching = remainingBytes <= bytesPerSecond * allowedPauseMs / 1_000;
        if (!isSwitching && periodNs >= SECOND_NS) {
            dirtyBytesPerSecond = (long) (periodDirtyBytes * SECOND_NS / periodNs);
            if (periodDirtyBytes > periodSentBytes / 2 && ++busyPeriods >= 2) {
                busyPeriods = 0;
                throttlePercent = throttlePercent == 0
                        ? FIRST_THROTTLE
                        : Math.min(throttleLimitPercent, throttlePercent + THROTTLE_STEP);
            }
            periodNs = 0;
            periodSentBytes = 0;
            periodDirtyBytes = 0;
        }
    }
}
