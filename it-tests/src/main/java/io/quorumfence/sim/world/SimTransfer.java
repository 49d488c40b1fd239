package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;

/** One migration that recovery has ordered: its qemu, its link, and what libvirt lets the agent do to it. */
public final class SimTransfer {
    private static final double SECOND_NS = 1e9;
    private static final long LOOK_NS = 500 * SimCell.MILLI;

    /** When TCP gives up on a peer that does not answer. */
    private static final long TCP_GIVES_UP_NS = 943_000 * SimCell.MILLI;

    /** What the manual promises. */
    private static final int HARMFUL_THROTTLE = 80;

    private static final long HARMFUL_NS = 60_000 * SimCell.MILLI;

    /** What becomes of the destination's answer to Finish. */
    public enum Answer {
        ARRIVES,
        /** The connection is reset, and libvirt resumes the source at once. */
        RESET,
        /** libvirt resumes the source when its keepalive ends. */
        LOST,
        /** The source's libvirt restarts first, and leaves the guest paused. */
        OUTLIVES_LIBVIRT
    }

    /** @param cutOffNs for so long afterwards the source does not reach libvirt on the destination */
    public record Finish(Answer answer, long cutOffNs) {
        public static final Finish SOUND = new Finish(Answer.ARRIVES, 0);
    }

    public final VmId vm;
    public final SimHost from;
    public final SimHost to;

    final Handover.Mark mark;

    /** The destination has the whole guest, and keeps it although the source's connection closes. */
    boolean isFinished;

    /** The guest is paused on the source, and libvirt has no job for it. */
    boolean isHeld;

    long cutOffUntilNs;
    private boolean isConfirmed;
    private final SimLinks links;
    private final long createdNs;
    private final SimQemu qemu;
    private long throttledNs;
    private long hungNs;
    private boolean isHandedOver;
    private boolean isAborted;
    private boolean isOver;

    SimTransfer(SimLinks links, SimHost from, SimHost to, VmId vm, Handover.Mark mark) {
        this.mark = mark;
        this.links = links;
        this.from = from;
        this.to = to;
        this.vm = vm;
        qemu = new SimQemu(links.hasQemu10);
        createdNs = from.cell.time.nowNs();
    }

    /** The throttle now, or at the end. */
    public int throttlePercent() {
        return qemu.throttlePercent;
    }

    public long allowedPauseMs() {
        return qemu.allowedPauseMs;
    }

    public long sendingMs() {
        return qemu.sendingNs / SimCell.MILLI;
    }

    public boolean isAborted() {
        return isAborted;
    }

    /** Whether the guest is paused while qemu sends the last memory. */
    public boolean isSwitching() {
        links.advance();
        return qemu.isSwitching && isSending();
    }

    /** Whether libvirt has sent Finish, and has no answer yet. */
    public boolean isHandedOver() {
        return isHandedOver && !isOver;
    }

    void handOver() {
        isHandedOver = true;
    }

    boolean hasSentFinish() {
        return isHandedOver;
    }

    public boolean isFinished() {
        return isFinished;
    }

    public boolean isHeld() {
        return isHeld
                && from.vms.isRunning(vm)
                && from.vms.domainId(vm) == mark.from().domainId();
    }

    /** Whether the source's libvirt has the answer to Finish. */
    boolean isConfirmed() {
        return isConfirmed;
    }

    void confirm() {
        isConfirmed = true;
    }

    /** Whether the destination's copy has to go on. If the source has died, nobody may know that. */
    boolean isLastCopy() {
        return isConfirmed && from.up && from.bootId.equals(mark.from().bootId()) && from.responds();
    }

    boolean reachesLibvirt() {
        return to.up
                && to.responds()
                && !to.vms.libvirtHangs
                && !links.deaf.contains(to)
                && !links.unreachable.contains(to)
                && from.cell.time.nowNs() >= cutOffUntilNs;
    }

    /** qemu's monitor answers nothing while the last memory does not get through, so no abort reaches it. */
    boolean hangs() {
        return isSwitching() && !arrives() && hungNs < TCP_GIVES_UP_NS;
    }

    /** As {@code virsh domjobabort}. */
    public void abort() {
        if (!hangs()) {
            disconnect();
        }
    }

    void disconnect() {
        links.advance();
        isAborted |= !qemu.isComplete && !isOver;
    }

    void limitThrottle(int percent) {
        links.advance();
        qemu.throttleLimitPercent = percent;
    }

    void allowPause(long ms) {
        links.advance();
        qemu.allowedPauseMs = ms;
    }

    /** Sends the memory, and then tells the destination, unless that is gone. */
    void begin(Runnable ended) {
        qemu.begin(links.memoryOf(vm));
        links.add(this);
        awaitEnd(ended);
    }

    private void awaitEnd(Runnable ended) {
        long leftNs = (long) Math.ceil(qemu.remainingBytes / links.rateOf(this) * SECOND_NS);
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

    public boolean isComplete() {
        return qemu.isComplete;
    }

    boolean isSending() {
        return !qemu.isComplete && !isAborted && !isOver && from.vms.isRunning(vm);
    }

    MigrationJob job() {
        links.advance();
        return qemu.isSwitching
                ? MigrationJob.of(MigrationJob.State.SWITCHING)
                : qemu.job(links.memoryOf(vm), (from.cell.time.nowNs() - createdNs) / SimCell.MILLI);
    }

    void send(double bytesPerSecond, long stepNs) {
        hungNs += qemu.isSwitching && !arrives() ? stepNs : 0;
        watchThrottle(stepNs);
        qemu.send(links.memoryOf(vm), arrives() ? bytesPerSecond : 0, stepNs);
    }

    private boolean arrives() {
        return to.vms.comesFrom(vm, from) && !links.unreachable.contains(to);
    }

    private void watchThrottle(long stepNs) {
        if (qemu.throttlePercent > HARMFUL_THROTTLE && throttledNs <= HARMFUL_NS) {
            throttledNs += stepNs;
            if (throttledNs > HARMFUL_NS) {
                from.cell.oracle.broken("THROTTLE", vm + " has been throttled by over 80 % for a minute");
            }
        }
    }
}
