package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides which VM may start on this host, and ends its permit when the VM is gone. */
public final class Permits implements PermitsView {
    private final PermitContext agent;
    private final LocalPermits permits;
    private final Reports reports;
    private final GrantRules rules;
    private final DirectGrants grants;
    private final NamedInBeats beats;
    private final UnusedPermits unused;
    private final VmEnds ends;
    private final Redemptions redemptions;
    private final HookStarts hook;
    private final ForcedStarts forced;
    private final Absences absences;
    private final RunningClaims running;
    private final PermitExpiry expiry;
    private final UnseenStarts unseen;

    public Permits(PermitContext agent) {
        this.agent = agent;
        permits = new LocalPermits(agent);
        reports = new Reports(agent, permits);
        rules = new GrantRules(agent, permits, reports);
        grants = new DirectGrants(agent, permits, rules);
        beats = new NamedInBeats(agent);
        unused = new UnusedPermits(agent, permits);
        ends = new VmEnds(agent, permits, reports, unused);
        redemptions = new Redemptions(agent, permits, rules, ends);
        hook = new HookStarts(agent, permits, rules, ends, new Migrations(agent, permits, rules), beats);
        forced = new ForcedStarts(agent);
        absences = new Absences(agent, permits, ends, hook);
        running = new RunningClaims(agent, permits, hook);
        expiry = new PermitExpiry(agent, permits, redemptions);
        unseen = new UnseenStarts(agent, permits);
        permits.clearedCounter = agent.context.facts().clearedCounter();
        agent.record().ifPresent(permits::toldBefore);
        reports.resume();
    }

    public void progress(long nowNs, Out out) {
        expiry.progress(withoutStorage(nowNs), nowNs, out);
        expiry.endUnfounded(nowNs);
        if (isGateWaiting()) {
            absences.progress(nowNs, out);
            grants.progress(nowNs, out);
            redemptions.progress(nowNs, out);
        }
        hook.progress(nowNs, out);
        forced.progress(nowNs);
        if (agent.config.hook().isAsked()) {
            running.claimRunning(nowNs);
        }
        reports.progress(out);
        unused.progress(out);
    }

    /** The permit that the stand-in behind this request shall give up if it is unused; 0 for none. */
    public long toAskAbout(AckRequest request, long nowNs) {
        return unused.toAskAbout(request, nowNs);
    }

    /** A stand-in's answer may give a permit up. */
    public void peerAnswered(Ack ack, long nowNs) {
        unused.answered(ack, nowNs);
    }

    /** The peers that are heard but cannot end their own permits. */
    private Set<HostId> withoutStorage(long nowNs) {
        Set<HostId> found = reports.reporters(nowNs);
        for (HostId host : agent.context.hosts()) {
            if (agent.detector.hasNoAgent(host)) {
                found = new HashSet<>(found);
                found.add(host);
            }
        }
        return found;
    }

    /** Answers a request of the gate or of libvirt's hook. */
    public void take(RequestObservation observation, long nowNs, Out out) {
        if (observation instanceof RequestObservation.AbsenceAsked asked) {
            absences.absenceAsked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.GrantAsked asked) {
            grants.asked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.RedeemAsked asked) {
            redemptions.redeemAsked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.StartAsked asked) {
            hook.asked(asked, out);
        } else if (observation instanceof RequestObservation.ArrivalAsked asked) {
            hook.arrivalAsked(asked, out);
        } else if (observation instanceof RequestObservation.EndAsked asked) {
            redemptions.endAsked(asked, nowNs, out);
        }
    }

    public void grantsAnnounced(int count, long nowNs) {
        grants.announced(count, nowNs);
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
            hook.decided(wanted, record, nowNs);
        } else if (why instanceof PermitRequest.RunWanted wanted) {
            running.runningClaimed(wanted, record, out);
        } else if (why instanceof PermitRequest.GrantWanted wanted) {
            grants.decided(wanted, record);
            rules.granted(wanted, record, out);
        } else if (why instanceof PermitRequest.RedeemWanted wanted) {
            redemptions.decided(wanted, record, out);
        } else if (why instanceof PermitRequest.EndWanted wanted) {
            Replies.answer(wanted.reply(), record.permit(wanted.permit()), out);
        } else if (why instanceof PermitRequest.OwnEndWanted wanted) {
            permits.of(wanted.permit()).ended();
        }
    }

    private void refused(PermitRequest why, RegisterOutcome.Refused refused, long nowNs, Out out) {
        if (StartRefusal.PROOF_VOID.is(refused.code())) {
            expiry.endVoid(why, nowNs);
        }
        if (why instanceof PermitRequest.StartWanted wanted) {
            hook.refused(wanted, refused, nowNs, out);
        } else if (why instanceof PermitRequest.RunWanted wanted) {
            running.runningRefused(wanted, refused, nowNs);
        } else if (why instanceof PermitRequest.GrantWanted wanted) {
            grants.refused(wanted);
            Replies.refuse(wanted.reply(), refused.code(), refused.detail(), false, out);
        } else if (why instanceof PermitRequest.RedeemWanted wanted) {
            redemptions.refused(wanted, refused, out);
        } else if (why instanceof PermitRequest.EndWanted wanted) {
            Replies.refuse(wanted.reply(), refused.code(), refused.detail(), false, out);
        } else if (why instanceof PermitRequest.OwnEndWanted wanted) {
            permits.of(wanted.permit()).ending = false;
        }
    }

    /** Without a record on tmpfs, any redemption in the cell's record may have been answered by an earlier process. */
    public void recordFirstRead() {
        if (!agent.replica.wasResumed()) {
            permits.toldBefore(agent.record().orElseThrow());
        }
    }

    public void recordStored(EffectObservation.RecordStored stored, Out out) {
        hook.recordStored(stored);
        redemptions.recordStored(stored, out);
    }

    // --- this host

    public void barrierStored(EffectObservation.BarrierStored stored, long nowNs, Out out) {
        if (StartBarriers.isPermitMarker(stored.vm())) {
            reports.markerStored(stored);
        } else {
            absences.barrierStored(stored, nowNs, out);
        }
    }

    public void vmsListed(LocalObservation.VmsListed listed, long nowNs, Out out) {
        beats.publish(toTell(listed), nowNs);
        ends.countViews(listed, out);
        absences.listed(listed, nowNs, out);
        ends.listed(listed, redemptions::isRedeemedAgain, nowNs, out);
        permits.prune();
        // Without a storage majority, the barriers tell this host that it has something to report (rule 20).
        if (agent.replica.isRead() && agent.disks.hasStorageMajority(nowNs)) {
            forgetEnded(out);
        }
    }

    /** A VM without a permit here needs a new one to start, with or without its barrier (rule 10). */
    private void forgetEnded(Out out) {
        Set<VmId> held = agent.replica.ownPermits().stream().map(Permit::vm).collect(Collectors.toSet());
        Predicate<VmId> hasLeft = vm -> !held.contains(vm)
                && !hook.isStarting(vm)
                && !absences.isAsked(vm)
                && !beats.mayName(vm)
                && agent.disks.barred(vm).isEmpty()
                && agent.disks.mayStillWrite(vm).isEmpty();
        ends.forget(hasLeft);
        agent.barriers.dropIf(hasLeft, out);
    }

    /**
     * The VMs that beats name from now on. With an enforcing hook what has no process yet has a claim in the record, so
     * a scan of processes is enough: else one libvirtd that hangs would bar the starts of the whole cell (decision
     * 0201).
     */
    private VmList toTell(LocalObservation.VmsListed listed) {
        List<VmId> here = new ArrayList<>(agent.disks.stillWriting());
        for (VmSeen seen : listed.vms()) {
            if (seen.pid() > 0 || !mayBeStarting(seen.vm())) {
                here.add(seen.vm());
            }
        }
        return new VmList(here, listed.complete() || (listed.scanned() && agent.context.asksForEachStart()));
    }

    /**
     * Whether a VM that has no process may be starting under a permit that this incarnation has redeemed. A beat must
     * not list it: a claimer would take its start as over, and accept SSH fencing that finds no process (rule 10).
     */
    private boolean mayBeStarting(VmId vm) {
        return agent.local.incarnation() != null && holds(vm);
    }

    /** Whether this incarnation holds a redeemed permit for the VM. */
    private boolean holds(VmId vm) {
        for (Permit permit : agent.replica.ownPermits()) {
            if (permit.vm().equals(vm) && permit.isHeldBy(agent.self(), agent.local.requireIncarnation())) {
                return true;
            }
        }
        return false;
    }

    public void vmReleased(LocalObservation.VmReleased released, Out out) {
        ends.released(released, out);
    }

    public void startForced(LocalObservation.GlassBroken broken, long nowNs, Out out) {
        forced.glassBroken(broken, nowNs, out);
    }

    /** Goes on with what waited for the last writes of a VM. */
    public void storageAnswered(long nowNs, Out out) {
        absences.tell(nowNs, out);
    }

    // --- hosts without a storage majority

    /** What this host has to tell its peers; {@code sequence} is that of its latest beat or round. */
    public Optional<PeerObservation.VmsReported> report(long sequence, boolean isEmptying, long nowNs) {
        return reports.own(sequence, isEmptying, nowNs);
    }

    public void vmsReported(PeerObservation.VmsReported report, long nowNs) {
        reports.heard(report, nowNs);
    }

    // --- the end of an incarnation

    @Override
    public boolean mayStartUnseen() {
        return unseen.mayStartUnseen();
    }

    @Override
    public boolean mayOlderStart() {
        return unseen.mayOlderStart();
    }

    /** Notes on tmpfs that no start of this incarnation or of an earlier one is under way. */
    public void markCleared(Out out) {
        permits.clearedCounter = agent.local.requireIncarnation().counter();
        out.command(new LocalCommand.StoreCleared(permits.clearedCounter));
    }

    /** Ends the permits of a host that leaves without a next incarnation. */
    public void endAll(long nowNs) {
        unseen.endPermits(nowNs);
    }

    // --- queries

    /** Whether a redemption or the hook waits for an answer. */
    public boolean isStartWaiting() {
        return hook.isWaiting() || isRedeeming();
    }

    /** Whether such a start waits for the watchdog to be armed. */
    public boolean needsArming() {
        return redemptions.isWaiting() || grants.needsArming() || hook.needsArming();
    }

    /** Whether the gate waits for a redemption or for an answer about a VM's absence. */
    public boolean isGateWaiting() {
        return isRedeeming() || absences.isWaiting();
    }

    private boolean isRedeeming() {
        return redemptions.isWaiting() || grants.isWaiting();
    }

    /** What slow storage adds to the deadline of the starts that wait in the hook. */
    public long hookExtraNs() {
        return hook.extraNs();
    }

    /** The permits that this host granted itself for recovery, and under which the hook may still admit a start. */
    public Set<Long> unstarted() {
        return permits.unstarted();
    }

    public void addAlerts(List<StandingAlert> alerts) {
        forced.alerts(alerts);
        running.alerts(alerts);
    }
}
