package io.quorumfence.agent.fencing.core.disk;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.quorum.Quorum;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Knows which stopped VMs may still write to a storage ({@link LastWrites}), and stops the VMs whose disk is lost to
 * this host ({@link DiskStops}).
 */
public final class VmDisks {
    final DiskState s;

    public VmDisks(DiskState s) {
        this.s = s;
    }

    public void progress(long nowNs, Out out) {
        DiskStops.progress(s, nowNs, out);
    }

    // --- VMs

    public void vmsDescribed() {
        LastWrites.described(s);
    }

    /** Takes in a list of VMs; {@code selfFencing} says that the self-fence is stopping them. */
    public void vmsListed(LocalObservation.VmsListed listed, boolean selfFencing, long nowNs) {
        LastWrites.listed(s, s.inventory.showsEnds(s.context.asksForEachStart()), selfFencing, nowNs);
        DiskStops.listed(s, listed, nowNs);
    }

    /** A run of the self-fence has ended; {@code allGone} says that it left no protected VM. */
    public void vmsStopped(EffectObservation.VmsStopped stopped, boolean allGone, long nowNs) {
        s.endedHere.addAll(stopped.ended());
        s.endedHere.addAll(stopped.survivors());
        if (allGone) {
            LastWrites.stopped(s, nowNs);
        }
    }

    public void vmsEnded(EffectObservation.VmsEnded done, Out out) {
        DiskStops.ended(s, done, out);
    }

    public void diskLooked(EffectObservation.DiskLooked looked, Out out) {
        DiskStops.looked(s, looked, out);
    }

    public void diskLost(LocalObservation.DiskLost lost, long nowNs, Out out) {
        DiskStops.lost(s, lost, nowNs, out);
    }

    public void diskBack(VmId vm, long nowNs) {
        DiskStops.back(s, vm, nowNs);
    }

    // --- storages

    public void storageAsked(RequestObservation.StorageAsked asked, long nowNs, Out out) {
        WorkerState worker = s.workers.get(asked.storage());
        boolean usable = worker != null && s.lease.lives(nowNs) && isAnswering(worker, nowNs);
        out.command(new ReplyCommand.ReplyStorage(asked.reply(), usable));
    }

    private boolean isAnswering(WorkerState worker, long nowNs) {
        return worker.isOpen() && nowNs - worker.okEndNs() <= s.timing.suspectNs() + worker.slowRoundNs();
    }

    /** Whether enough storages answer for this host to change the record itself. */
    public boolean hasStorageMajority(long nowNs) {
        long answering = s.workers.all().stream()
                .filter(worker -> isAnswering(worker, nowNs))
                .count();
        return answering >= Quorum.majority(s.workers.size());
    }

    /** The worker's operation has ended. Call it before the worker takes the result in. */
    public void operationEnded(WorkerState worker, boolean ok, long nowNs) {
        LastWrites.finished(s, worker, ok, nowNs);
    }

    public void workerShutForGood(WorkerState worker, long nowNs) {
        LastWrites.over(s, worker, nowNs);
    }

    /** Whether an operation on this worker would show that last writes have landed. */
    public boolean isBeatOwed(WorkerState worker, long nowNs) {
        return LastWrites.isBeatOwed(s, worker, nowNs);
    }

    /** Forgets the VMs whose last writes have landed; true when there was one. */
    public boolean takeLanded(long nowNs) {
        return LastWrites.takeLanded(s, nowNs);
    }

    // --- queries

    /** Whether the kernel may still hold writes of a protected VM that has ended. */
    public boolean holdsWrites() {
        return LastWrites.areHeld(s);
    }

    /** Whether only the next answer of a storage is missing before the VM counts as gone. */
    public boolean awaitsStorage(VmId vm) {
        return LastWrites.waitFor(s, vm).isPresent();
    }

    /** A storage that may still receive writes of this stopped VM. */
    public Optional<StorageId> mayStillWrite(VmId vm) {
        return DiskStops.mayStillWrite(s, vm);
    }

    /** The stopped VMs that may still write. */
    public List<VmId> stillWriting() {
        return DiskStops.stillWriting(s);
    }

    /** Why a VM that was ended here for its storage may not start here again. */
    public Optional<Refusal> barred(VmId vm) {
        return DiskStops.barred(s, vm);
    }

    /** The VMs that are {@link #barred}. */
    public Set<VmId> stopped() {
        return Set.copyOf(s.stops.keySet());
    }

    /** The VMs that {@link #mayStillWrite}, listed or not. */
    public Set<VmId> mayWrite() {
        return Set.copyOf(DiskStops.mayWrite(s));
    }

    /** Why this host would not stop a VM for its disk now. */
    public Optional<String> whyNoStop(boolean isIgnored, long nowNs) {
        return DiskStops.whyNot(s, isIgnored, nowNs);
    }
}
