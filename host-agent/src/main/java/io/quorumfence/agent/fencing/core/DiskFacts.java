package io.quorumfence.agent.fencing.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;

/** What the disk watch asks of the agent's core, as of one moment. Any thread; changes nothing. */
public interface DiskFacts {
    /** Why the core would not stop the VM for its disk; empty if it would. */
    Optional<String> whyNoStop(VmId vm);

    /** Whether the VM was stopped for its disk, or is being stopped, and may not start here again yet. */
    boolean isStopped(VmId vm);

    boolean mayStillWrite(VmId vm);

    /** False if the VM may have been started elsewhere, where a second copy that wakes up would ruin its disk. */
    boolean mayResume(VmId vm);

    /** Whether a VM of another host could get a permit and start here. */
    boolean takesVms();

    /**
     * What this host tells its peers while it has no storage majority.
     *
     * @param isEmptying its VMs may soon migrate away
     */
    Optional<PeerObservation.VmsReported> report(boolean isEmptying);

    /**
     * The record, which the reporting host cannot read. That may show it a permit whose redemption it wrote just before
     * it lost its storages, or that a peer has been fenced.
     */
    default Optional<CellRecord> recordFor(PeerObservation.VmsReported report) {
        return Optional.empty();
    }

    /** Whether another living host has redeemed a permit for the VM. */
    default boolean isOnAnotherHost(VmId vm) {
        return false;
    }

    /** Why the core would not reset this host for the hanging disks of these VMs; empty if it would. */
    default Optional<String> whyNoReset(List<VmId> hanging) {
        return Optional.of("this agent cannot reset its host");
    }

    /** Whether an operator has disabled Quorumfence. */
    default boolean isDisabled() {
        return false;
    }

    /** @param nowNs read after the view: a pause of the process may have outlasted the lease since the last step */
    static DiskFacts of(CoreView view, Verdicts verdicts, long nowNs) {
        return new PublishedDiskFacts(view, verdicts, view.lease().lives(nowNs));
    }
}
