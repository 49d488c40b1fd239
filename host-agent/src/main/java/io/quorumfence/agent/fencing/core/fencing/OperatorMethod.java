package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.message.StartRefusal;

/**
 * The proof by an operator's confirmation. It replaces only the proof: suspicion, second opinions, claim, mailbox and
 * promises run as usual (decision 0050).
 */
final class OperatorMethod {
    private final FencingContext s;
    private final FenceWork work;
    private final Promises promises;
    private final Confirmations confirmations;

    OperatorMethod(FencingContext s, FenceWork work, Promises promises, Confirmations confirmations) {
        this.s = s;
        this.work = work;
        this.promises = promises;
        this.confirmations = confirmations;
    }

    boolean isConfirmed() {
        return confirmations.of(work.suspect, work.incarnation).isPresent();
    }

    /** Proves once the suspect cannot renew and its last writes have landed. SSH that finds a VM overrules it. */
    Finding check(SshEvidence ssh, long nowNs, Out out) {
        Confirmation confirmation =
                confirmations.of(work.suspect, work.incarnation).orElse(null);
        if (confirmation == null) {
            return Finding.NOTHING_NEW;
        }
        if (ssh.foundAlive()) {
            confirmations.drop(
                    work.suspect,
                    StartRefusal.STILL_ALIVE.code(),
                    "SSH fencing found a VM still running on " + work.suspect,
                    out);
            return Finding.NOTHING_NEW;
        }
        boolean sshIsDue = s.hasSsh(work.suspect) && (ssh.running() || awaitsSsh(ssh, nowNs));
        boolean landed = nowNs - confirmation.sinceNs() > s.timing.flightNs();
        boolean proves = !work.wasSeen && promises.mayBeBlocked(true) && !sshIsDue && landed;
        return proves ? new Finding.Proven(proof(confirmation)) : Finding.NOTHING_NEW;
    }

    /**
     * Whether the first SSH result is still worth waiting for. None comes once the ladder has given SSH up, and in a
     * large cell asking every sibling takes longer than a confirmation is kept.
     */
    private boolean awaitsSsh(SshEvidence ssh, long nowNs) {
        FenceLadder ladder = s.config.ladder();
        long limitNs = ladder.of(work.suspect)
                .shell()
                .after()
                .plus(ladder.shellTimeout())
                .toNanos();
        return ssh.verdict().isEmpty() && nowNs - work.climbedNs <= limitNs + s.workers.decisionDelayNs();
    }

    /** An operator may err, so the host counts as ended, and not as gone (rule 1). */
    private static Proof proof(Confirmation confirmation) {
        String storm = confirmation.overridesStorm() ? ", storm guard overridden" : "";
        return new Proof(
                FencingMethod.OPERATOR,
                ProofLevel.VMS_GONE,
                "operator " + confirmation.by() + storm + ": " + confirmation.why());
    }
}
