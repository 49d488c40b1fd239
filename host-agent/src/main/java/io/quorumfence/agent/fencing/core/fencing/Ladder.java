package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Proof;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.Optional;

/**
 * Races the fencing methods of one claim, and closes the claim with the first proof or a withdrawal. A suspect that
 * reboots needs no method: its join proves the claim in the record.
 */
final class Ladder {
    /** For so many suspicion times a claim that this host gave up is left to its peers. */
    private static final int LEFT_SUSPICIONS = 5;

    /** A claim that has come back is kept this long, or its changes would keep a slow host from joining. */
    private static final int KEPT_SUSPICIONS = 30;

    final TimeMethod time;
    final SshMethod ssh;
    final OwnIntent intent;
    final PowerMethod power;
    final BlocklistMethod blocklist;
    private final PillMethod pill;
    private final OperatorMethod operator;

    private final FencingContext s;
    private final FencingState known;
    private final FenceWork work;
    private final Promises promises;

    /** An SSH proof that waits until no off is under way. Unlike the others, it is found only once. */
    private Finding deferred = Finding.NOTHING_NEW;
    /** The stage at which the last proof was found. */
    private FenceWork.Stage provenAt = FenceWork.Stage.CLIMBING;

    Ladder(FencingContext s, FencingState known, FenceWork work, Promises promises) {
        this.s = s;
        this.known = known;
        this.work = work;
        this.promises = promises;
        time = new TimeMethod(s, work, promises, known);
        ssh = new SshMethod(s, work, time, known.sshForPeers, new SiblingRound(s, work, promises, known.vetted));
        intent = new OwnIntent(s, work);
        power = new PowerMethod(s, work, known, intent);
        blocklist = new BlocklistMethod(s, work, time);
        pill = new PillMethod(s, work);
        operator = new OperatorMethod(s, work, promises, known.confirmations);
    }

    /** Runs the methods that need neither mail nor promises. True when one has proven the claim. */
    boolean tryEarly(long nowNs, Out out) {
        power.watch(nowNs, out);
        Finding off = power.check(nowNs);
        // A claimer that is cut off would not hear a suspect whose device reports another host's power.
        boolean sure = isProof(off) && (intent.isHeld() || known.witnesses.isFitForPowerProof(work.suspect, nowNs));
        return (sure && accept(off, nowNs, out)) || accept(pill.check(), nowNs, out);
    }

    /** The proof by power, if it is complete before the claim. Both then take one change of the record. */
    Optional<Proof> proofBeforeClaim(long nowNs) {
        return known.devices
                .proof(work.suspect, work.incarnation, nowNs)
                .filter(any -> !work.wasSeen && known.witnesses.isFitForPowerProof(work.suspect, nowNs));
    }

    /** From now on the suspect cannot renew its lease, and all methods run. */
    void begin(long nowNs) {
        work.enter(FenceWork.Stage.CLIMBING, nowNs);
        promises.forgetQuestions();
    }

    void climb(long nowNs, Out out) {
        long readNs = ssh.takeRead();
        promises.ask(nowNs, out);
        if (accept(deferred, nowNs, out)) {
            return;
        }
        // A claimer that was paused wakes with an old view: it looks again before it acts on any host.
        Optional<String> unfit = known.witnesses.unfit(work.suspect, nowNs);
        if (unfit.isPresent()) {
            work.detail = "this host cannot continue: " + unfit.get();
            if (needsOnlyTime(nowNs)) {
                accept(time.check(ssh.evidence(), nowNs), nowNs, out);
            }
            return;
        }
        accept(ssh.progress(mayFence(nowNs), readNs, nowNs, out), nowNs, out);
        Finding confirmed = operator.check(ssh.evidence(), nowNs, out);
        if (accept(confirmed, nowNs, out)) {
            return;
        }
        if (power.isConfigured() && (!isProof(confirmed) || power.isCalling())) {
            boolean mayCut = hasHadItsTime(nowNs) && known.storm.mayHurt(work, nowNs) && !abstains();
            boolean yields = !power.reachesDevice() && blocklist.isImminent(nowNs);
            accept(power.progress(mayCut && !yields, rivalsOfPower(), nowNs, out), nowNs, out);
        }
        // A device that answers gives the stronger proof, and also ends the old guests' network traffic.
        if (!accept(time.check(ssh.evidence(), nowNs), nowNs, out) && work.isClimbing() && !power.reachesDevice()) {
            accept(blocklist.check(ssh.evidence(), nowNs), nowNs, out);
        }
    }

    private PowerMethod.Rivals rivalsOfPower() {
        boolean sshMayReach = s.hasSsh(work.suspect) && !ssh.evidence().foundUnreachable();
        return new PowerMethod.Rivals(hasWaitingProof(), time.deadlineForOff(power.reachesDevice()), sshMayReach);
    }

    /** Acts on what a method has found. True when its proof was proposed. */
    boolean accept(Finding finding, long nowNs, Out out) {
        if (finding instanceof Finding.Waiting waiting) {
            show(waiting.reason());
        } else if (finding instanceof Finding.Unusable unusable) {
            leaveToPeers(unusable.reason(), nowNs, out);
        } else if (finding instanceof Finding.Proven proven) {
            show(proven.detail());
            if (power.mayProve(nowNs)) {
                prove(proven.proof(), nowNs);
                return true;
            }
            if (proven.proof().rung() == FencingMethod.SIBLING_SSH) {
                deferred = new Finding.Proven(proven.proof());
            }
        }
        return false;
    }

    private void show(String detail) {
        work.detail = detail.isEmpty() ? work.detail : detail;
    }

    private void prove(Proof proof, long nowNs) {
        provenAt = work.stage;
        work.enter(FenceWork.Stage.PROVING, nowNs);
        long epoch = s.record().orElseThrow().epoch();
        s.replica.submit(
                new RecordChange.Prove(work.requireToken(), s.self(), s.local.requireIncarnation(), epoch, proof),
                new FenceRequest.ProofWanted(work.suspect, work.id),
                nowNs);
    }

    /** The methods judge anew, under the epoch in force. Steps that an early proof skipped are still owed. */
    void proofRefused(RegisterOutcome.Refused refused, long nowNs) {
        work.detail = refused.code() + ": " + refused.detail();
        work.enter(provenAt, nowNs);
        promises.forgetQuestions();
    }

    /** Gives the claim up, unless another method may still prove it or no peer could open a new one. */
    private void leaveToPeers(String why, long nowNs, Out out) {
        boolean busy = ssh.mayBeRunning(nowNs) || power.isCalling() || hasWaitingProof();
        boolean alone = s.others(work.suspect).stream().allMatch(s.detector::isSuspected);
        boolean kept =
                known.attempts.wasLeftToPeers(work) && nowNs - work.sinceNs < KEPT_SUSPICIONS * s.timing.suspectNs();
        if (!alone
                && !busy
                && !kept
                && !operator.isConfirmed()
                && !time.deadline().possible()) {
            known.attempts.leftToPeers(work);
            withdraw(why, nowNs, out);
            known.attempts.postpone(work.suspect, nowNs + LEFT_SUSPICIONS * s.timing.suspectNs());
        }
    }

    /** Spends the token (rule 8). The record refuses this at POWER_INTENT, where the intent is abandoned instead. */
    void withdraw(String why, long nowNs, Out out) {
        if (work.stage == FenceWork.Stage.WITHDRAWING) {
            return;
        }
        FenceToken token = work.requireToken();
        work.enter(FenceWork.Stage.WITHDRAWING, nowNs);
        work.detail = why;
        out.event(new JournalEvent.AttemptEnded(work.suspect, "seen", why));
        s.witness.releaseSelf(token, out);
        s.replica.submit(
                new RecordChange.Withdraw(token, s.self(), ssh.hasStruck()),
                new FenceRequest.WithdrawWanted(token),
                nowNs);
    }

    /**
     * Whether the claimer may stop the suspect's renewals and fence it. While the lease may run, or its guests may
     * be shutting down, only an operator or the setting for early fencing allows that.
     */
    boolean mayFence(long nowNs) {
        if (work.powerOnly || abstains()) {
            return false;
        }
        boolean isEarly = !s.config.ladder().waitsForLease() && !known.leases.isLong(work.suspect, work.incarnation);
        return (isEarly && known.storm.mayHurt(work, nowNs)) || isConfirmedDead() || hasHadItsTime(nowNs);
    }

    private boolean abstains() {
        return known.witnesses.abstains(work.suspect);
    }

    boolean isConfirmedDead() {
        return operator.isConfirmed();
    }

    private boolean hasHadItsTime(long nowNs) {
        return known.leases.isShutdownOver(
                work.suspect, work.incarnation, promises.byPeer().values(), nowNs);
    }

    boolean needsOnlyTime(long nowNs) {
        return time.onlyWaits(ssh.evidence(), nowNs);
    }

    /** Whether SSH fencing under this claim has killed VMs or may be killing them, so that a withdrawal must wait. */
    boolean mayBeKilling(long nowNs) {
        return ssh.mayBeRunning(nowNs) || isProof(deferred) || known.sshForPeers.isRunningFor(work);
    }

    private boolean hasWaitingProof() {
        return isProof(deferred) || isProof(pill.check());
    }

    private static boolean isProof(Finding finding) {
        return finding instanceof Finding.Proven;
    }
}
