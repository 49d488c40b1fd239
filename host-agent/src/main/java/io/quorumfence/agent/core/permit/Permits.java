package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.detection.DetectorView;
import io.quorumfence.agent.core.disk.VmDisks;
import io.quorumfence.agent.core.fencing.FencingView;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.host.Quarantine;
import io.quorumfence.agent.core.host.StartBarriers;
import io.quorumfence.agent.core.host.VmInventory;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.permit.PermitState.StartWait;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides which VM may start on this host, and ends its permit when the VM is gone. */
public final class Permits implements PermitsView {
    final PermitState s;

    private Permits(PermitState s) {
        this.s = s;
    }

    public static Permits start(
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
        PermitState s = new PermitState(
                context,
                lanes,
                replica,
                local,
                inventory,
                barriers,
                quarantine,
                policy,
                lease,
                detector,
                fencing,
                disks);
        s.clearedCounter = context.facts().clearedCounter();
        replica.known().ifPresent(record -> PermitDesk.toldBefore(s, record));
        Reports.resume(s);
        return new Permits(s);
    }

    public Permits copy(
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
        return new Permits(s.copyTo(new PermitState(
                context,
                lanes,
                replica,
                local,
                inventory,
                barriers,
                quarantine,
                policy,
                lease,
                detector,
                fencing,
                disks)));
    }

    public void progress(long nowNs, Out out) {
        PermitDesk.progress(s, nowNs, out);
        HookDesk.progress(s, nowNs, out);
        Reports.progress(s, out);
    }

    /** Answers a request of the gate or of libvirt's hook. */
    public void take(RequestObservation observation, long nowNs, Out out) {
        if (observation instanceof RequestObservation.AbsenceAsked asked) {
            Absences.absenceAsked(s, asked, nowNs, out);
        } else if (observation instanceof RequestObservation.GrantAsked asked) {
            GrantRules.asked(s, asked, nowNs, out);
        } else if (observation instanceof RequestObservation.RedeemAsked asked) {
            PermitDesk.redeemAsked(s, asked, nowNs, out);
        } else if (observation instanceof RequestObservation.StartAsked asked) {
            HookDesk.asked(s, asked, out);
        } else if (observation instanceof RequestObservation.ArrivalAsked asked) {
            HookDesk.arrivalAsked(s, asked, out);
        } else if (observation instanceof RequestObservation.EndAsked asked) {
            PermitDesk.endAsked(s, asked, nowNs, out);
        }
    }

    // --- the record

    public void answered(PermitRequest why, RegisterOutcome outcome, long nowNs, Out out) {
        if (outcome instanceof RegisterOutcome.Decided decided) {
            decided(why, decided.record(), nowNs, out);
        } else if (outcome instanceof RegisterOutcome.Refused refused) {
            refused(why, refused, nowNs, out);
        }
    }

    private void decided(PermitRequest why, CellRecord record, long nowNs, Out out) {
        if (why instanceof PermitRequest.StartWanted wanted) {
            HookDesk.decided(s, wanted, record, nowNs);
        } else if (why instanceof PermitRequest.RunWanted wanted) {
            RunningClaims.runningClaimed(s, wanted, record, out);
        } else {
            PermitDesk.decided(s, why, record, out);
        }
    }

    private void refused(PermitRequest why, RegisterOutcome.Refused refused, long nowNs, Out out) {
        if (StartRefusal.PROOF_VOID.is(refused.code())) {
            PermitExpiry.endVoid(s, why, nowNs);
        }
        if (why instanceof PermitRequest.StartWanted wanted) {
            HookDesk.refused(s, wanted, refused, nowNs, out);
        } else if (why instanceof PermitRequest.RunWanted wanted) {
            RunningClaims.runningRefused(s, wanted, refused, nowNs);
        } else {
            PermitDesk.refused(s, why, refused, out);
        }
    }

    /** Without a record on tmpfs, any redemption in the cell's record may have been answered by an earlier process. */
    public void recordFirstRead() {
        if (!s.replica.wasResumed()) {
            PermitDesk.toldBefore(s, s.record().orElseThrow());
        }
    }

    public void recordStored(EffectObservation.RecordStored stored, Out out) {
        PermitDesk.recordStored(s, stored, out);
    }

    // --- this host

    public void barrierStored(EffectObservation.BarrierStored stored, long nowNs, Out out) {
        if (StartBarriers.isPermitMarker(stored.vm())) {
            Reports.markerStored(s, stored);
        } else {
            Absences.barrierStored(s, stored, nowNs, out);
        }
    }

    public void vmsListed(LocalObservation.VmsListed listed, long nowNs, Out out) {
        s.inventory.publish(toTell(listed));
        HookDesk.listed(s, listed, out);
        Absences.listed(s, listed, nowNs, out);
        VmEnds.listed(s, listed, nowNs, out);
    }

    /**
     * The VMs that beats name from now on. With an enforcing hook what has no process yet has a claim in the record, so
     * a scan of processes is enough: else one libvirtd that hangs would bar the starts of the whole cell (decision
     * 0201).
     */
    private VmList toTell(LocalObservation.VmsListed listed) {
        List<VmId> here = new ArrayList<>(s.disks.stillWriting());
        for (VmSeen seen : listed.vms()) {
            if (seen.pid() > 0 || !mayBeStarting(seen.vm())) {
                here.add(seen.vm());
            }
        }
        return new VmList(here, listed.complete() || (listed.scanned() && s.context.asksForEachStart()));
    }

    /**
     * A VM without a process of which this life holds a redeemed permit. The record tells of it; a beat that named it
     * would tell a claimer that its process was seen, and a shell that finds none would prove this host (rule 10).
     */
    private boolean mayBeStarting(VmId vm) {
        return s.local.life() != null && PermitDesk.holds(s, vm);
    }

    public void vmReleased(LocalObservation.VmReleased released, Out out) {
        VmEnds.released(s, released, out);
    }

    public void startForced(LocalObservation.GlassBroken broken, long nowNs, Out out) {
        HookDesk.glassBroken(s, broken, nowNs, out);
    }

    /** Goes on with what waited for the last writes of a VM. */
    public void storageAnswered(long nowNs, Out out) {
        Absences.tell(s, nowNs, out);
    }

    // --- hosts without a storage majority

    /** What this host has to tell its peers; {@code sequence} is that of its latest beat or round. */
    public Optional<PeerObservation.VmsReported> report(long sequence, long nowNs) {
        return Reports.own(s, sequence, nowNs);
    }

    public void vmsReported(PeerObservation.VmsReported report, long nowNs) {
        Reports.heard(s, report, nowNs);
    }

    // --- the end of an incarnation

    @Override
    public boolean mayStartUnseen() {
        return UnseenStarts.mayStartUnseen(s);
    }

    @Override
    public boolean mayOlderStart() {
        return UnseenStarts.mayOlderStart(s);
    }

    /** Notes on tmpfs that no start of this incarnation or of an earlier one is under way. */
    public void markCleared(Out out) {
        s.clearedCounter = s.local.requireLife().counter();
        out.command(new LocalCommand.StoreCleared(s.clearedCounter));
    }

    /** Ends the permits of a host that leaves without a next incarnation. */
    public void endAll(long nowNs) {
        UnseenStarts.endPermits(s, nowNs);
    }

    // --- queries

    /** Whether a redemption or the hook waits for an answer. */
    public boolean isStartWaiting() {
        return !s.starts.isEmpty() || !s.redeems.isEmpty();
    }

    /** Whether such a start waits for the watchdog to be armed. */
    public boolean needsArming() {
        if (!s.redeems.isEmpty()) {
            return true;
        }
        for (StartWait start : s.starts.values()) {
            if (!s.replica.spares(start.vm())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the gate waits for a redemption or for an answer about a VM's absence. */
    public boolean isGateWaiting() {
        return !s.redeems.isEmpty() || !s.absences.isEmpty();
    }

    public void addAlerts(List<StandingAlert> alerts) {
        HookDesk.alerts(s, alerts);
    }
}
