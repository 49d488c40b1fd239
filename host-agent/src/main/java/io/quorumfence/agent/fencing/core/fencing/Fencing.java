package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Claims suspected hosts and proves that their VMs are gone. {@link Declaration} has the stages of a claim, and
 * {@link Ladder} races the fencing methods.
 */
public final class Fencing implements FencingView {
    final FencingContext s;
    final FencingState known;
    private final OrphanClaims orphans;
    private final PowerIntents intents;
    private final Declarations declarations;
    private final FenceOutcomes outcomes;
    private final FenceReport report;

    public Fencing(FencingContext s) {
        this.s = s;
        known = new FencingState(s);
        orphans = new OrphanClaims(s, known.attempts, known.witnesses);
        intents = new PowerIntents(s);
        declarations = new Declarations(s, known, orphans);
        outcomes = new FenceOutcomes(declarations, known.sshForPeers);
        report = new FenceReport(s, known, declarations);
    }

    public void progress(long nowNs, Out out) {
        if (s.record().isEmpty()) {
            return;
        }
        SelfDefence.progress(s, s.record().get(), nowNs);
        known.confirmations.progress(nowNs, out);
        declarations.progress(nowNs, out);
        orphans.progress(suspect -> declarations.on(suspect).isPresent(), nowNs);
        known.devices.progress(declarations::hasClaimOn, nowNs, out);
        known.offPeers.progress(nowNs, out);
        known.switchedOff.progress(nowNs, out);
        known.probes.progress(nowNs, out);
        intents.progress(declarations::useIntent, nowNs, out);
    }

    /** Takes in a peer's answer about a claim. */
    public void take(PeerObservation observation, long nowNs, Out out) {
        if (observation instanceof PeerObservation.OpinionGiven given) {
            declarations.deliver(given.work(), d -> d.opinionGiven(given, nowNs, out));
        } else if (observation instanceof PeerObservation.PromiseGiven given) {
            declarations.deliver(given.work(), d -> d.promiseGiven(given, nowNs, out));
        } else if (observation instanceof PeerObservation.ShellAnswered answered) {
            toMethod(answered.work(), ladder -> ladder.ssh.peerAnswered(answered, nowNs, out), nowNs, out);
        } else if (observation instanceof PeerObservation.ShellCallFailed failed) {
            toMethod(failed.work(), ladder -> ladder.ssh.peerFailed(failed, nowNs, out), nowNs, out);
        } else if (observation instanceof PeerObservation.PeerCallFailed failed) {
            declarations.deliver(failed.work(), d -> d.callFailed(failed));
        }
    }

    public void voted(PeerMessage.Vote vote, long nowNs, Out out) {
        declarations
                .on(vote.suspect())
                .ifPresent(on -> declarations.deliver(on.work.id, d -> d.voted(vote, nowNs, out)));
    }

    /** Takes in the result of a lock, SSH or power command. */
    public void take(EffectObservation observation, long nowNs, Out out) {
        if (observation instanceof EffectObservation.LockAnswered answered) {
            declarations.deliver(answered.work(), d -> d.lockAnswered(answered.answer(), nowNs, out));
        } else if (observation instanceof EffectObservation.SshFinished done) {
            if (!known.sshForPeers.finished(done, out)) {
                toMethod(done.work(), ladder -> ladder.ssh.finished(done, nowNs, out), nowNs, out);
            }
        } else if (observation instanceof EffectObservation.SshProbed probed) {
            known.probes.probed(probed, nowNs);
        } else if (observation instanceof EffectObservation.PowerAnswered done) {
            declarations.deliver(done.work(), d -> d.ladder.power.answered(done, nowNs, out));
            known.switchedOff.answered(done, nowNs, out);
        } else if (observation instanceof EffectObservation.PowerEnded ended) {
            intents.ended(ended, nowNs);
            declarations.withToken(ended.token()).ifPresent(d -> d.ladder.power.processesEnded(nowNs));
        } else if (observation instanceof EffectObservation.PowerChecked checked) {
            known.devices.checked(checked, nowNs);
        } else if (observation instanceof EffectObservation.DeviceMemoryLoaded loaded) {
            known.devices.trust.loaded(loaded.memory(), out);
        } else if (observation instanceof EffectObservation.PowerLooked looked) {
            known.devices.looked(looked, nowNs);
            known.offPeers.looked(looked);
            declarations.on(looked.host()).ifPresent(d -> d.ladder.power.looked(looked, nowNs));
        }
    }

    /** Hands a result to a fencing method, and what the method finds to its ladder. */
    private void toMethod(long work, Function<Ladder, Finding> method, long nowNs, Out out) {
        declarations.deliver(work, d -> d.ladder.accept(method.apply(d.ladder), nowNs, out));
    }

    /**
     * Answers a request for SSH fencing on another host's behalf, a death confirmation, a list of vetted siblings, or
     * the order to trust a fence device again.
     */
    public void take(RequestObservation observation, long nowNs, Out out) {
        if (observation instanceof RequestObservation.ShellAsked asked) {
            boolean ownAttempt = declarations
                    .on(asked.claim().suspect())
                    .filter(d -> d.ladder.ssh.mayBeRunning(nowNs))
                    .isPresent();
            known.sshForPeers.asked(asked, ownAttempt, nowNs, out);
        } else if (observation instanceof RequestObservation.ConfirmDeadAsked asked) {
            known.confirmations.asked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.DeviceTrustAsked asked) {
            known.devices.trustAsked(asked, out);
        } else if (observation instanceof RequestObservation.SiblingsNamed named) {
            known.vetted.named(named, out);
        }
    }

    public void blocklisted(FenceToken token) {
        declarations.withToken(token).ifPresent(d -> d.ladder.blocklist.confirmed());
    }

    public void answered(FenceRequest why, RegisterOutcome outcome, long nowNs, Out out) {
        outcomes.answered(why, outcome, nowNs, out);
        if (why instanceof FenceRequest.ProofWanted wanted) {
            showProof(wanted.suspect(), outcome, out);
        } else if (why instanceof FenceRequest.ProvenClaimWanted wanted) {
            showProof(wanted.suspect(), outcome, out);
        }
    }

    /** A destination needs the proof for its permits, and would read it from slow storage two rounds later. */
    private void showProof(HostId suspect, RegisterOutcome outcome, Out out) {
        if (s.workers.slowRoundNs() > 0 && outcome instanceof RegisterOutcome.Decided decided) {
            for (HostId peer : s.others(suspect)) {
                out.command(new PeerCommand.ShowRecord(peer, decided.record()));
            }
        }
    }

    public void recordApplied(CellRecord record, Out out) {
        declarations.drop(declaration -> declaration.isOverIn(record), out);
    }

    /** Starts the next mailbox write on a ready worker; false when there is none. */
    public boolean useWorker(WorkerState worker, long nowNs, Out out) {
        return declarations.useWorker(worker, nowNs, out);
    }

    /**
     * The mail was written and the suspect's slot read after it; {@code before} is what the worker showed until then.
     */
    public void mailWritten(WorkerState worker, Optional<Sighting> before, Slot<Beat> slot, long nowNs, Out out) {
        declarations.mailWritten(worker, before, slot, nowNs, out);
    }

    /** Drops all work and releases its locks: this incarnation has ended. */
    public void abandon(Out out) {
        declarations.drop(declaration -> true, out);
    }

    // --- queries

    @Override
    public boolean isIdle() {
        return declarations.isEmpty();
    }

    /** Whether this host may power another one off, or is about to. */
    public boolean isPowerFencing() {
        return declarations.wantIntent() || mayBeSwitchingOff();
    }

    /**
     * Whether an off from this host may be under way. It sends none before it knows its intent to be recorded, and none
     * after the end of its lease.
     */
    public boolean mayBeSwitchingOff() {
        return s.record().isPresent() && intents.holdsAny(s.record().get());
    }

    @Override
    public boolean allowsJoin(CellRecord record, long nowNs) {
        return intents.letJoin(record, nowNs);
    }

    /** The open claims whose suspects have lost their leases, and shall be put on Ceph's blocklist now. */
    public Set<FenceToken> toBlocklist() {
        return declarations.toBlocklist();
    }

    /** The hosts that a trusted fence device reports as off and that gave no sign since, with the report's time. */
    public Map<HostId, Long> reportedOff() {
        return known.devices.reportedOff();
    }

    /** By member: when the last query was asked that found it off for this host's lease (rule 30). */
    public Map<HostId, Long> peersOffNs() {
        return known.offPeers.offNs();
    }

    /** The hosts that are not proven yet, but that a trusted fence device has reported off just now. */
    public List<HostId> aboutToBeProven(long nowNs) {
        return s.record().stream()
                .flatMap(record -> record.hosts().values().stream().filter(entry -> !record.isOver(entry)))
                .filter(entry -> known.devices.reportedOffLately(entry.host(), entry.incarnation(), nowNs))
                .map(HostEntry::host)
                .toList();
    }

    public boolean distrustsDeviceOf(HostId host) {
        return known.devices.trust.isDistrustedHere(host);
    }

    public boolean isConfirmedDead(HostId host) {
        return known.confirmations.has(host);
    }

    /** Whether this host takes no part in fencing the other (rule 32). */
    public boolean abstains(HostId host) {
        return known.witnesses.abstains(host);
    }

    @Override
    public String retryAdvice(VmId vm, long nowNs) {
        return new RetryAdvice(s, known.deadlines).of(vm, nowNs);
    }

    public FenceStatus status(HostId host, Optional<Incarnation> incarnation, long nowNs) {
        return report.status(host, incarnation, nowNs);
    }

    public void addPowerAlerts(List<StandingAlert> alerts) {
        known.devices.addAlerts(alerts);
    }

    public void addStormAlerts(List<StandingAlert> alerts) {
        report.addStormAlerts(alerts);
    }
}
