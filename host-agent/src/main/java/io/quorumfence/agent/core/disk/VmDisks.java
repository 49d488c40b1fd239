package io.quorumfence.agent.core.disk;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.agent.core.host.InventoryView;
import io.quorumfence.agent.core.host.StartBarriers;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.quorum.Quorum;
import java.util.List;
import java.util.Optional;

/**
 * Knows which stopped VMs may still write to a storage ({@link LastWrites}), and stops the VMs whose disk is lost to
 * this host ({@link DiskStops}).
 */
@SuppressWarnings("InlineMeSuggester")
public final class VmDisks {
    final DiskState s;

    private VmDisks(DiskState s) {
        this.s = s;
    }

    public static VmDisks start(
            AgentContext context,
            StorageView lanes,
            RecordView replica,
            InventoryView inventory,
            StartBarriers barriers,
            PolicyView policy,
            LeaseView lease) {
        return new VmDisks(new DiskState(context, lanes, replica, inventory, barriers, policy, lease));
    }

    public VmDisks copy(
            AgentContext context,
            StorageView lanes,
            RecordView replica,
            InventoryView inventory,
            StartBarriers barriers,
            PolicyView policy,
            LeaseView lease) {
        return new VmDisks(s.copyTo(new DiskState(context, lanes, replica, inventory, barriers, policy, lease)));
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
        Lane lane = s.lanes.get(asked.storage());
        boolean usable = lane != null && s.lease.lives(nowNs) && isAnswering(lane, nowNs);
        out.command(new ReplyCommand.ReplyStorage(asked.reply(), usable));
    }

    private boolean isAnswering(Lane lane, long nowNs) {
        return lane.isOpen() && nowNs - lane.okEndNs() <= s.timing.suspectNs() + lane.slowRoundNs();
    }

    /** Whether enough storages answer for this host to change the record itself. */
    public boolean hasStorageMajority(long nowNs) {
        long answering =
                s.lanes.all().stream().filter(lane -> isAnswering(lane, nowNs)).count();
        return answering >= Quorum.majority(s.lanes.size());
    }

    /** The lane's operation has ended. Call it before the lane takes the result in. */
    public void operationEnded(Lane lane, boolean ok, long nowNs) {
        LastWrites.finished(s, lane, ok, nowNs);
    }

    public void laneShutForGood(Lane lane, long nowNs) {
        LastWrites.over(s, lane, nowNs);
    }

    /** Whether an operation on this lane would show that last writes have landed. */
    public boolean isBeatOwed(Lane lane, long nowNs) {
        return LastWrites.isBeatOwed(s, lane, nowNs);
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

    /** Why this host would not stop the VM for its disk now. */
    public Optional<String> whyNoStop(VmId vm, long nowNs) {
        return DiskStops.whyNot(s, vm, nowNs);
    }

    // --- released signatures
}
