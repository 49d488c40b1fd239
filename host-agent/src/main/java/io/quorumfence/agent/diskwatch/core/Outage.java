package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.fencing.core.base.Timing;
import java.util.List;

/**
 * What an outage of one disk has left behind in one run of a VM. qemu's handle can stay broken when the storage is
 * back, as after lost NFS locks, and only a new qemu cures that. A bad sector looks the same, so errors count only if
 * they began with an outage. The next run has seen no outage, which rules out a loop of restarts.
 */
final class Outage {
    /** Requests from the outage may still fail for so long. */
    private static final long LAG_NS = 10 * Reads.SECOND;

    /** An error after so long without one has another cause. */
    private static final long QUIET_NS = 600 * Reads.SECOND;

    /** When the disk was last found lost or hanging. */
    private long badNs = Timing.NEVER;

    /** The guest's present series of errors. */
    private long firstErrorNs = Timing.NEVER;

    private long lastErrorNs = Timing.NEVER;

    /** The first error since the disk works again. */
    private long relapseNs = Timing.NEVER;

    /** Whether the series began while the disk worked. */
    private boolean hasOtherCause;

    /** When the guest ran on with errors while DRBD had no quorum. */
    private long exposedNs = Timing.NEVER;

    /** The guest has had an error other than lack of space. */
    void failed(long nowNs) {
        if (nowNs - lastErrorNs > QUIET_NS) {
            firstErrorNs = nowNs;
            relapseNs = Timing.NEVER;
            hasOtherCause = false;
        }
        lastErrorNs = nowNs;
        if (relapseNs == Timing.NEVER && nowNs - badNs > LAG_NS) {
            relapseNs = nowNs;
        }
    }

    /** Takes the state of the disk's images at each tick in which the VM is in trouble. */
    void observe(List<Reads.Image> chain, boolean isPaused, long nowNs) {
        if (chain.stream().anyMatch(image -> image.isLost() || image.hangs(nowNs))) {
            badNs = nowNs;
            relapseNs = Timing.NEVER;
        } else if (firstErrorNs - badNs > QUIET_NS && hasWorkedSince(chain, firstErrorNs + LAG_NS)) {
            hasOtherCause = true;
        }
        if (isPaused) {
            exposedNs = Timing.NEVER; // qemu hides the errors from a guest that it pauses
        } else if (nowNs - lastErrorNs < LAG_NS && chain.stream().anyMatch(image -> image.result.isQuorumLost())) {
            exposedNs = nowNs;
        }
    }

    private static boolean hasWorkedSince(List<Reads.Image> chain, long sinceNs) {
        return !chain.isEmpty()
                && chain.stream().allMatch(image -> image.result == ReadResult.READ && image.workedNs >= sinceNs);
    }

    /** Whether the guest's errors have gone on for this long while the checks work. */
    boolean failsOnlyForGuest(List<Reads.Image> chain, long forNs) {
        return relapseNs != Timing.NEVER
                && lastErrorNs - relapseNs >= forNs
                && hasWorkedSince(chain, relapseNs + forNs);
    }

    boolean explainsErrors() {
        return firstErrorNs - badNs <= QUIET_NS && !hasOtherCause;
    }

    /** Whether the guest may have made its file systems read-only, after which it shows no further error. */
    boolean mayHaveHarmedGuest(long nowNs) {
        return nowNs - exposedNs < QUIET_NS;
    }
}
