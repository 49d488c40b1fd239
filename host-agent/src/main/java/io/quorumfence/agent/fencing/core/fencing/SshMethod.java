package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Beat;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.PeerObservation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * SSH fencing: this host logs in to the suspect and kills its VMs, again and again until that succeeds. If it cannot
 * reach the suspect, it asks its peers to try. Their results count like its own.
 */
final class SshMethod {
    private static final long AGAIN_NS = 1_500 * Timing.MILLI;

    private final FencingContext s;
    private final FenceWork work;
    private final TimeMethod time;
    private final SshForPeers forPeers;
    private final SiblingRound round;

    /** The number of the newest attempt, here or by a peer, and when it began. */
    private long attempt;

    private long startedNs = Timing.NEVER;
    private long nextNs = Timing.NEVER;
    /** The record is being read for the next attempt. */
    private boolean reading;
    /** When that read began. It is kept from the end of the read until the next {@link #takeRead}. */
    private long readAskedNs = Timing.NEVER;

    private boolean running;
    private Optional<SshVerdict> verdict = Optional.empty();
    /** VMs whose process an attempt under this claim has found and ended. */
    private final Set<VmId> ended = new HashSet<>();
    /** VMs that the last attempt was told to leave alone. */
    private Set<VmId> spared = Set.of();

    SshMethod(FencingContext s, FenceWork work, TimeMethod time, SshForPeers forPeers, SiblingRound round) {
        this.s = s;
        this.work = work;
        this.time = time;
        this.forPeers = forPeers;
        this.round = round;
    }

    /** When the record read that has just ended began, or never. A read serves one step or none. */
    long takeRead() {
        long askedNs = readAskedNs;
        readAskedNs = Timing.NEVER;
        return askedNs;
    }

    void recordRead(FenceRequest.OwnShellRead read) {
        reading = false;
        readAskedNs = work.isClimbing() ? read.askedNs() : Timing.NEVER;
    }

    /**
     * Begins the next attempt if one is due.
     *
     * @param allowed whether the suspect's VMs may be killed now
     * @param readNs from {@link #takeRead} in this step
     */
    Finding progress(boolean allowed, long readNs, long nowNs, Out out) {
        // A VM that was found alive blocks other proofs, so the attempts go on past the configured time.
        boolean inTime = s.config.ladder().of(work.suspect).shell().holdsAt(nowNs - work.climbedNs)
                || evidence().foundAlive();
        boolean wanted = inTime && allowed && s.hasSsh(work.suspect) && !work.wasSeen;
        Finding finding = Finding.NOTHING_NEW;
        if (wanted && round.hasNext()) {
            startedNs = nowNs;
            round.askNext(++attempt, nowNs, out);
        } else {
            finding = take(round.progress(nowNs, out), nowNs, out);
        }
        boolean free = !running && !round.isOn() && !forPeers.isRunning(work.suspect);
        if (wanted && free && nowNs >= nextNs) {
            begin(readNs, nowNs, out);
        }
        return finding;
    }

    /**
     * Each attempt follows a linearizable read of its own, and is as old as that read. The suspect or a peer may have
     * withdrawn the claim unnoticed; a read that shows so ends this work (decision 0081).
     */
    private void begin(long readNs, long nowNs, Out out) {
        if (readNs > Timing.NEVER) {
            running = true;
            startedNs = nowNs;
            // No exemption begins while this claim is open, and none ends while it stands (decision 0042).
            spared = s.replica.spared();
            out.command(new LocalCommand.FenceBySsh(
                    work.id, ++attempt, work.suspect, work.incarnation, work.requireToken(), readNs, spared));
        } else if (!reading) {
            reading = true;
            s.replica.read(new FenceRequest.OwnShellRead(work.id, nowNs), nowNs);
        }
    }

    Finding finished(EffectObservation.SshFinished done, long nowNs, Out out) {
        // What ended under this token stays ended, whichever attempt says so and however late.
        ended.addAll(done.ended());
        if (done.attempt() != attempt) {
            return Finding.NOTHING_NEW;
        }
        running = false;
        nextNs = nowNs + AGAIN_NS;
        if (done.verdict() == SshVerdict.UNREACHABLE && work.isClimbing() && round.begin()) {
            out.event(
                    new JournalEvent.SshAttempted(work.requireToken(), work.suspect, done.verdict(), done.evidence()));
            // The verdict of an earlier attempt stands until the peers have tried too.
            return new Finding.Waiting("SSH fencing: " + done.evidence());
        }
        return judge(done.verdict(), done.evidence(), nowNs, out);
    }

    Finding peerAnswered(PeerObservation.ShellAnswered given, long nowNs, Out out) {
        ended.addAll(given.answer().ended());
        return take(round.answered(given, out), nowNs, out);
    }

    Finding peerFailed(PeerObservation.ShellCallFailed failed, long nowNs, Out out) {
        return take(round.failed(failed, out), nowNs, out);
    }

    private Finding take(Optional<SiblingRound.News> news, long nowNs, Out out) {
        if (news.isEmpty()) {
            return Finding.NOTHING_NEW;
        }
        String evidence = news.get().evidence();
        return news.get().verdict().isPresent()
                ? judge(news.get().verdict().get(), evidence, nowNs, out)
                : new Finding.Waiting("SSH fencing: " + evidence);
    }

    private Finding judge(SshVerdict said, String evidence, long nowNs, Out out) {
        Optional<Permit> unseen = said == SshVerdict.CONFIRMED_DEAD ? startUnderWay() : Optional.empty();
        SshVerdict judged = unseen.isPresent() ? SshVerdict.AMBIGUOUS : said;
        verdict = Optional.of(judged);
        nextNs = nowNs + AGAIN_NS;
        if (judged == SshVerdict.STILL_ALIVE) {
            time.foundAlive(startedNs);
        }
        out.event(new JournalEvent.SshAttempted(work.requireToken(), work.suspect, judged, evidence));
        String detail = "SSH fencing: " + evidence
                + unseen.map(permit -> "; permit " + permit.id() + " was redeemed there, so VM " + permit.vm()
                                + " may still be starting")
                        .orElse("");
        return judged == SshVerdict.CONFIRMED_DEAD && work.isClimbing()
                ? new Finding.Proven(new Proof(FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE, evidence), detail)
                : new Finding.Waiting(detail);
    }

    /**
     * Rule 10: a start that libvirt has not forked yet leaves no process to find. A VM that was redeemed in that boot,
     * and is neither among the ended processes nor in the host's last list, may still come up there. For ownership
     * that was taken for one start the list says nothing: it may be from the run before that start.
     */
    private Optional<Permit> startUnderWay() {
        VmList listed = s.workers
                .newestBeat(work.suspect)
                .filter(beat -> beat.incarnation().equals(work.incarnation))
                .map(Beat::vms)
                .orElse(VmList.UNKNOWN);
        return s.replica.permits().stream()
                .filter(permit -> permit.stage() == PermitStage.REDEEMED
                        && permit.destination().equals(work.suspect)
                        && !permit.isMove()
                        && !ended.contains(permit.vm())
                        && !spared.contains(permit.vm())
                        && (permit.isStartClaim() || !listed.names(permit.vm())))
                .findFirst();
    }

    SshEvidence evidence() {
        return new SshEvidence(
                verdict, running, reading || running || round.isOn() || forPeers.isRunning(work.suspect));
    }

    /** Whether an attempt that this work began, here or on a peer, may be at the suspect. */
    boolean mayBeRunning(long nowNs) {
        return running || round.mayRun(nowNs);
    }

    /** Whether an attempt is known to have ended a VM, or to have tried. */
    boolean hasStruck() {
        return !ended.isEmpty() || evidence().foundAlive();
    }
}
