package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.detection.DetectorView;
import io.quorumfence.agent.core.disk.VmDisks;
import io.quorumfence.agent.core.fencing.FencingView;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.host.Quarantine;
import io.quorumfence.agent.core.host.StartBarriers;
import io.quorumfence.agent.core.host.VmInventory;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The state of {@link Permits}, and the components that this package uses. */
final class PermitState {
    /** A host-says question: barrier first, then a fresh list. */
    record AbsenceWait(ReplyId reply, VmId vm, long sinceNs, long question) {
        AbsenceWait asking(long other) {
            return new AbsenceWait(reply, vm, sinceNs, other);
        }
    }

    /**
     * A redemption: armed first, then decided, then on tmpfs, so that a successor of this process knows of the start.
     *
     * @param storing the record version that must be on tmpfs; 0 as long as nothing is decided
     */
    record RedeemWait(ReplyId reply, VmId vm, long permit, long sinceNs, boolean deciding, long storing) {
        RedeemWait asDeciding() {
            return new RedeemWait(reply, vm, permit, sinceNs, true, 0);
        }

        RedeemWait asStoring(long version) {
            return new RedeemWait(reply, vm, permit, sinceNs, true, version);
        }
    }

    /** A question of the hook: armed first, then decided, then kept on tmpfs. */
    record StartWait(ReplyId reply, VmId vm, long askedNs, Way way, boolean deciding, Optional<Decided> decided) {
        /**
         * How the VM comes.
         *
         * @param incoming a migration of it begins
         * @param reservation of the migration whose process begins; 0 for any other start
         * @param knownBelow of a migration: permits from this number on came after it had begun
         */
        record Way(boolean incoming, long reservation, long knownBelow) {
            static final Way START = new Way(false, 0, 0);

            /** Whoever held it alone as it began is the source; of two nobody can tell later which one was. */
            static Way migration(Optional<CellRecord> record, VmId vm) {
                return new Way(
                        true,
                        0,
                        record.filter(known -> known.openPermits(vm).size() == 1)
                                .map(CellRecord::nextNumber)
                                .orElse(0L));
            }
        }

        /**
         * @param claim the permit under which it may start
         * @param first whether this host held nothing of the VM before
         * @param version the record that shows it; to be on tmpfs before the answer
         * @param spentBelow tokens below it name no claim that stood on this life then
         * @param lost it cannot be kept
         */
        record Decided(Permit claim, boolean first, long version, long spentBelow, boolean lost) {}

        StartWait(ReplyId reply, VmId vm, long askedNs, Way way) {
            this(reply, vm, askedNs, way, false, Optional.empty());
        }

        StartWait asDeciding() {
            return new StartWait(reply, vm, askedNs, way, true, Optional.empty());
        }

        StartWait as(Decided what) {
            return new StartWait(reply, vm, askedNs, way, true, Optional.of(what));
        }
    }

    record ClaimRefused(long againNs, String code, String detail) {}

    record Glass(String what, long untilNs) {}

    final CellConfig config;
    final AgentContext context;
    final StorageView lanes;
    final RecordClient replica;
    final HostView local;
    final VmInventory inventory;
    final StartBarriers barriers;
    final Quarantine quarantine;
    final PolicyView policy;
    final LeaseView lease;
    final DetectorView detector;
    final FencingView fencing;
    final VmDisks disks;

    final Map<ReplyId, AbsenceWait> absences = new LinkedHashMap<>();
    final Map<ReplyId, RedeemWait> redeems = new LinkedHashMap<>();
    /** Redeemed permits whose VM was seen running here. */
    final Set<Long> seenRunning = new HashSet<>();
    /** Permits of which somebody may have been told that he may start the VM now, by an earlier agent too. */
    final Set<Long> told = new HashSet<>();
    /** Own redeemed permits whose end is being decided. */
    final Set<Long> ending = new HashSet<>();
    /** VMs that seem to have ended, and the list that was begun behind their start barrier. */
    final Map<VmId, Long> endsFrom = new HashMap<>();

    /** Permits for this host that nobody has redeemed yet, and since when it knows of them. */
    final Map<Long, Long> grantedNs = new LinkedHashMap<>();

    final Map<ReplyId, StartWait> starts = new LinkedHashMap<>();
    /**
     * Claims of starts that were allowed, and the list from which on a sight of their VM counts: an older one may show
     * the process that was there before.
     */
    final Map<Long, Long> sightsFrom = new HashMap<>();
    /** Own reservations for migrations, and since when this process knows of them. */
    final Map<Long, Long> moves = new HashMap<>();
    /** When the hook asked for the last start of a VM that was allowed. */
    final Map<VmId, Long> admittedNs = new HashMap<>();
    /** When libvirt last said that it was done with a VM. */
    final Map<VmId, Long> releasedNs = new HashMap<>();
    /** Ends of which libvirt spoke before this agent knew its life and the record. */
    final Map<VmId, LocalObservation.VmReleased> early = new LinkedHashMap<>();
    /** VMs that run here and whose claim is being decided. */
    final Set<VmId> claiming = new HashSet<>();
    /** When a claim that was refused is asked for again, and why it was refused. */
    final Map<VmId, ClaimRefused> refusedClaims = new LinkedHashMap<>();

    /** Own permits whose end is left to peers, and whether their marker is on tmpfs. */
    final Map<Long, Boolean> givenUp = new LinkedHashMap<>();
    /** The newest report of each host that has had no storage majority. */
    final Map<HostId, PeerObservation.VmsReported> reports = new HashMap<>();

    /** Starts that root let pass, and until when they are told as an alert. */
    final Map<VmId, Glass> glass = new LinkedHashMap<>();
    /** The latched life that this process or an earlier one found cleared, 0 if none. */
    long clearedCounter;

    PermitState(
            AgentContext context,
            StorageView lanes,
            RecordClient replica,
            HostView local,
            VmInventory inventory,
            StartBarriers barriers,
            Quarantine quarantine,
            PolicyView policy,
            LeaseView lease,
            DetectorView detector,
            FencingView fencing,
            VmDisks disks) {
        config = context.config();
        this.context = context;
        this.lanes = lanes;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.barriers = barriers;
        this.quarantine = quarantine;
        this.policy = policy;
        this.lease = lease;
        this.detector = detector;
        this.fencing = fencing;
        this.disks = disks;
    }

    /** Fills a new state with a copy of this one. */
    PermitState copyTo(PermitState twin) {
        twin.absences.putAll(absences);
        twin.redeems.putAll(redeems);
        twin.seenRunning.addAll(seenRunning);
        twin.told.addAll(told);
        twin.ending.addAll(ending);
        twin.endsFrom.putAll(endsFrom);
        twin.grantedNs.putAll(grantedNs);
        twin.starts.putAll(starts);
        twin.sightsFrom.putAll(sightsFrom);
        twin.moves.putAll(moves);
        twin.admittedNs.putAll(admittedNs);
        twin.releasedNs.putAll(releasedNs);
        twin.early.putAll(early);
        twin.claiming.addAll(claiming);
        twin.refusedClaims.putAll(refusedClaims);
        twin.givenUp.putAll(givenUp);
        twin.reports.putAll(reports);
        twin.glass.putAll(glass);
        twin.clearedCounter = clearedCounter;
        return twin;
    }

    HostId self() {
        return context.self();
    }

    long nextId() {
        return context.nextId();
    }

    Optional<CellRecord> record() {
        return replica.known();
    }

    /** Submits the end of a permit, unless it is being ended. A redeemed one ends only if its VM is verified absent. */
    void end(long permit, boolean verifiedAbsent, long nowNs) {
        if (ending.add(permit)) {
            replica.submit(
                    new RecordChange.EndPermit(permit, verifiedAbsent), new PermitRequest.OwnEndWanted(permit), nowNs);
        }
    }
}
