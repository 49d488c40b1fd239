package io.quorumfence.sim.world;

import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;

/**
 * The memory of one migration, as qemu sends it with auto-converge: all of it in the first pass, and then in each pass
 * what the guest has changed during the previous one, until the rest fits into the allowed pause.
 */
public final class SimTransfer {
    private static final double SECOND_NS = 1e9;
    private static final long LOOK_NS = 500 * SimCell.MILLI;

    /** qemu's defaults: it throttles after two periods in which the guest changed over half as much as was sent. */
    private static final int FIRST_THROTTLE = 20;

    private static final int THROTTLE_STEP = 10;
    private static final int THROTTLE_MAX = 99;

    /** What the manual promises. */
    private static final int HARMFUL_THROTTLE = 80;

    private static final long HARMFUL_NS = 60_000 * SimCell.MILLI;

    public final VmId vm;
    public final SimHost from;
    public final SimHost to;

    private final SimLinks links;
    private final long createdNs;
    private long pass;
    private double remainingBytes;
    private double sentBytes;
    private double dirtyBytes;
    private long periodNs;
    private double periodSentBytes;
    private double periodDirtyBytes;
    private int busyPeriods;
    private long dirtyBytesPerSecond;
    private int throttlePercent;
    private long throttledNs;
    private long allowedPauseMs = MigrationJob.DEFAULT_PAUSE_MS;
    private long sendingNs;
    private boolean isSwitching;
    private boolean isComplete;
    private boolean isAborted;
    private boolean isOver;

    SimTransfer(SimLinks links, SimHost from, SimHost to, VmId vm) {
        this.links = links;
        this.from = from;
        this.to = to;
        this.vm = vm;
        createdNs = from.cell.time.nowNs();
    }

    /** The throttle now, or at the end. */
    public int throttlePercent() {
        return throttlePercent;
    }

    public long allowedPauseMs() {
        return allowedPauseMs;
    }

    public long sendingMs() {
        return sendingNs / SimCell.MILLI;
    }

    public boolean isAborted() {
        return isAborted;
    }

    /** As {@code virsh domjobabort}. */
    public void abort() {
        links.advance();
        isAborted |= !isComplete && !isOver;
    }

    void allowPause(long ms) {
        links.advance();
        allowedPauseMs = ms;
    }

    /** Sends the memory, and then tells the destination, unless that is gone. */
    void begin(Runnable ended) {
        pass = 1;
        remainingBytes = links.memoryOf(vm).usedMiB() * SimLinks.MIB;
        links.add(this);
        awaitEnd(ended);
    }

    private void awaitEnd(Runnable ended) {
        long leftNs = (long) Math.ceil(remainingBytes / links.rateOf(this) * SECOND_NS);
        to.after(Math.max(SimCell.MILLI, Math.min(LOOK_NS, leftNs)), () -> {
            links.advance();
            if (isSending()) {
                awaitEnd(ended);
            } else {
                ended.run();
            }
        });
    }

    /** libvirt's job has ended. */
    void end() {
        links.advance();
        isOver = true;
    }

    boolean isComplete() {
        return isComplete;
    }

    boolean isSending() {
        return !isComplete && !isAborted && !isOver && from.vms.isRunning(vm);
    }

    MigrationJob job() {
        links.advance();
        if (isSwitching) {
            return MigrationJob.of(MigrationJob.State.SWITCHING);
        }
        return new MigrationJob(
                MigrationJob.State.COPYING,
                pass == 0 ? 0 : (long) (links.memoryOf(vm).sizeMiB() * SimLinks.MIB),
                (long) remainingBytes,
                (long) sentBytes,
                dirtyBytesPerSecond,
                pass,
                throttlePercent,
                allowedPauseMs,
                (from.cell.time.nowNs() - createdNs) / SimCell.MILLI);
    }

    void send(double bytesPerSecond, long stepNs) {
        double seconds = stepNs / SECOND_NS;
        boolean arrives = to.vms.comesFrom(vm, from) && !links.unreachable.contains(to);
        double bytes = arrives ? Math.min(remainingBytes, bytesPerSecond * seconds) : 0;
        remainingBytes -= bytes;
        sentBytes += bytes;
        periodSentBytes += bytes;
        periodNs += stepNs;
        sendingNs += stepNs;
        if (!isSwitching) {
            SimLinks.Memory memory = links.memoryOf(vm);
            double changed = memory.dirtyMiBPerSecond() * SimLinks.MIB * seconds * (100 - throttlePercent) / 100;
            dirtyBytes = Math.min(memory.hotMiB() * SimLinks.MIB, dirtyBytes + changed);
        }
        watchThrottle(stepNs);
        if (remainingBytes < 1) {
            endPass(bytesPerSecond);
        }
    }

    private void endPass(double bytesPerSecond) {
        pass++;
        remainingBytes = dirtyBytes;
        periodDirtyBytes += dirtyBytes;
        dirtyBytes = 0;
        isComplete = remainingBytes < 1;
        isSwitching = remainingBytes <= bytesPerSecond * allowedPauseMs / 1_000;
        if (!isSwitching && periodNs >= SECOND_NS) {
            dirtyBytesPerSecond = (long) (periodDirtyBytes * SECOND_NS / periodNs);
            if (periodDirtyBytes > periodSentBytes / 2 && ++busyPeriods >= 2) {
                busyPeriods = 0;
                throttlePercent =
                        throttlePercent == 0 ? FIRST_THROTTLE : Math.min(THROTTLE_MAX, throttlePercent + THROTTLE_STEP);
            }
            periodNs = 0;
            periodSentBytes = 0;
            periodDirtyBytes = 0;
        }
    }

    private void watchThrottle(long stepNs) {
        if (throttlePercent > HARMFUL_THROTTLE && throttledNs <= HARMFUL_NS) {
            throttledNs += stepNs;
            if (throttledNs > HARMFUL_NS) {
                from.cell.oracle.broken("THROTTLE", vm + " has been throttled by over 80 % for a minute");
            }
        }
    }
}
