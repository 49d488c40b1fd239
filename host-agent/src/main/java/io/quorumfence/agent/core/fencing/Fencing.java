package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.detection.DetectorView;
import io.quorumfence.agent.core.detection.Fitness;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.network.NetworkView;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.Sighting;
import io.quorumfence.agent.core.storage.StorageLanes;
import io.quorumfence.agent.core.witness.Witness;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Slot;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;
import java.util.List;
import java.util.Optional;

/**
 * Claims suspected hosts and proves that their VMs are gone. {@link Declaration} has the stages of a claim, and
 * {@link Ladder} races the fencing methods.
 */
public final class Fencing implements FencingView {
    final FencingState s;

    private Fencing(FencingState s) {
        this.s = s;
    }

    public static Fencing start(
            AgentContext context,
            StorageLanes lanes,
            NetworkView peers,
            RecordClient replica,
            HostView local,
            PolicyView policy,
            LeaseView lease,
            DetectorView detector,
            Fitness fitness,
            Witness witness) {
        return new Fencing(
                new FencingState(context, lanes, peers, replica, local, policy, lease, detector, fitness, witness));
    }

    public Fencing copy(
            AgentContext context,
            StorageLanes lanes,
            NetworkView peers,
            RecordClient replica,
            HostView local,
            PolicyView policy,
            LeaseView lease,
            DetectorView detector,
            Fitness fitness,
            Witness witness) {
        return new Fencing(s.copyTo(
                new FencingState(context, lanes, peers, replica, local, policy, lease, detector, fitness, witness)));
    }

    public void progress(long nowNs, Out out) {
        Declaration.progress(s, nowNs, out);
    }

    /** Takes in a peer's answer about a claim. */
    public void take(PeerObservation observation, long nowNs, Out out) {
        if (observation instanceof PeerObservation.OpinionGiven given) {
            Declaration.opinion(s, given, nowNs, out);
        } else if (observation instanceof PeerObservation.PromiseGiven given) {
            PromiseCollecting.given(s, given, nowNs, out);
        } else if (observation instanceof PeerObservation.ShellAnswered answered) {
            NextSibling.answered(s, answered, nowNs, out);
        } else if (observation instanceof PeerObservation.ShellCallFailed failed) {
            NextSibling.failed(s, failed, nowNs, out);
        } else if (observation instanceof PeerObservation.PeerCallFailed failed) {
            Declaration.callFailed(s, failed, nowNs);
        }
    }

    /** Takes in the result of a lock, SSH or power command. */
    public void take(EffectObservation observation, long nowNs, Out out) {
        if (observation instanceof EffectObservation.LockAnswered answered) {
            Declaration.lockAnswered(s, answered, nowNs, out);
        } else if (observation instanceof EffectObservation.SshFinished done) {
            if (!LentShells.finished(s, done, out)) {
                Ladder.sshFinished(s, done, nowNs, out);
            }
        } else if (observation instanceof EffectObservation.PowerAnswered done) {
            PowerRung.answered(s, done, nowNs, out);
        } else if (observation instanceof EffectObservation.PowerEnded ended) {
            PowerIntents.ended(s, ended, nowNs);
        } else if (observation instanceof EffectObservation.PowerChecked checked) {
            PowerLooks.checked(s, checked, nowNs);
        } else if (observation instanceof EffectObservation.PowerLooked looked) {
            PowerLooks.looked(s, looked, nowNs);
        }
    }

    /**
     * Answers a request for SSH fencing on another host's behalf, a death confirmation or a list of vetted siblings.
     */
    public void take(RequestObservation observation, long nowNs, Out out) {
        if (observation instanceof RequestObservation.ShellAsked asked) {
            LentShells.asked(s, asked, nowNs, out);
        } else if (observation instanceof RequestObservation.ConfirmDeadAsked asked) {
            OperatorWord.asked(s, asked, nowNs, out);
        } else if (observation instanceof RequestObservation.SiblingsNamed named) {
            NextSibling.named(s, named, out);
        }
    }

    public void answered(FenceRequest why, RegisterOutcome outcome, long nowNs, Out out) {
        FenceOutcomes.answered(s, why, outcome, nowNs, out);
    }

    public void recordApplied(CellRecord record, Out out) {
        FenceOutcomes.applied(s, record, out);
    }

    /** Starts the next mailbox write on a ready lane; false when there is none. */
    public boolean useLane(Lane lane, long nowNs, Out out) {
        Optional<StorageCommand> mail = Mailing.next(s, lane, nowNs);
        if (mail.isPresent()) {
            s.lanes.run(lane, Lane.Purpose.MAIL, mail.get(), nowNs, out);
        }
        return mail.isPresent();
    }

    /** The mail was written and the suspect's slot read after it; {@code before} is what the lane showed until then. */
    public void mailWritten(Lane lane, Optional<Sighting> before, Slot<Beat> slot, long nowNs, Out out) {
        Mailing.read(s, lane, before, slot, nowNs, out);
    }

    /** Drops all work and releases its locks: this incarnation has ended. */
    public void abandon(Out out) {
        s.works.values().forEach(work -> work.releaseLock(out));
        s.works.clear();
    }

    // --- queries

    @Override
    public boolean isIdle() {
        return s.works.isEmpty();
    }

    /** Whether this host may power another one off, or is about to. */
    public boolean isPowerFencing() {
        return PowerIntents.bindThisHost(s);
    }

    @Override
    public boolean allowsJoin(CellRecord record, long nowNs) {
        return PowerIntents.letJoin(s, record, nowNs);
    }

    public boolean isConfirmedDead(HostId host) {
        return s.words.containsKey(host);
    }

    @Override
    public String retryAdvice(VmId vm, long nowNs) {
        return RetryAdvice.of(s, vm, nowNs);
    }

    /** Whether waiting could prove this incarnation dead, in words. */
    public String outlook(HostId host, Incarnation life) {
        return TimeProof.outlook(s, host, life).reason();
    }

    /** The stage of the work on a host; empty when there is none. */
    public String stage(HostId host) {
        FenceWork work = s.works.get(host);
        return work == null ? "" : work.stage.name();
    }

    public FenceStatus status(HostId host, Optional<Incarnation> life, long nowNs) {
        return FenceReport.status(s, host, life, nowNs);
    }

    public void addPowerAlerts(List<StandingAlert> alerts) {
        FenceReport.powerAlerts(s, alerts);
    }

    public void addStormAlerts(List<StandingAlert> alerts) {
        FenceReport.stormAlerts(s, alerts);
    }
}
