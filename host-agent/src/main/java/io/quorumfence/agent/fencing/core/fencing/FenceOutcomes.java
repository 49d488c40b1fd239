package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;

/** Hands the record's answers to the part of fencing that asked, and journals what was decided. */
final class FenceOutcomes {
    private final Declarations declarations;
    private final SshForPeers sshForPeers;

    FenceOutcomes(Declarations declarations, SshForPeers sshForPeers) {
        this.declarations = declarations;
        this.sshForPeers = sshForPeers;
    }

    void answered(FenceRequest why, RegisterOutcome outcome, long nowNs, Out out) {
        if (outcome instanceof RegisterOutcome.Decided decided) {
            decided(why, decided.record(), nowNs, out);
        } else if (outcome instanceof RegisterOutcome.Refused refused) {
            refused(why, refused, nowNs, out);
        } else if (why instanceof FenceRequest.PowerRead read) {
            declarations.deliver(read.work(), d -> d.ladder.intent.recordRead());
        } else if (why instanceof FenceRequest.OwnShellRead read) {
            declarations.deliver(read.work(), d -> d.ladder.ssh.recordRead(read));
        } else if (why instanceof FenceRequest.ShellRead read) {
            sshForPeers.recordRead(read, nowNs, out);
        }
    }

    private void decided(FenceRequest why, CellRecord record, long nowNs, Out out) {
        if (why instanceof FenceRequest.ClaimWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.claimDecided(record, nowNs, out));
        } else if (why instanceof FenceRequest.PowerWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.ladder.intent.decided(out));
        } else if (why instanceof FenceRequest.ProofWanted wanted) {
            proven(wanted.suspect(), record, out);
        } else if (why instanceof FenceRequest.ProvenClaimWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.provenClaimDecided(record, out));
            proven(wanted.suspect(), record, out);
        } else if (why instanceof FenceRequest.AbandonWanted wanted) {
            record.claim(wanted.token())
                    .ifPresent(claim -> out.event(new JournalEvent.PowerAbandoned(claim.token(), claim.suspect())));
        } else if (why instanceof FenceRequest.WithdrawWanted wanted) {
            record.claim(wanted.token())
                    .ifPresent(claim -> out.event(
                            new JournalEvent.ClaimWithdrawn(claim.token(), claim.suspect(), "decided in the record")));
        } else if (why instanceof FenceRequest.OrphanWanted wanted) {
            record.claim(wanted.token())
                    .ifPresent(claim ->
                            out.event(new JournalEvent.ClaimTakenOver(claim.token(), claim.suspect(), wanted.from())));
        }
    }

    private static void proven(HostId suspect, CellRecord record, Out out) {
        record.host(suspect)
                .flatMap(entry -> record.standingClaimOn(suspect, entry.incarnation()))
                .filter(Claim::isProven)
                .ifPresent(claim -> out.event(new JournalEvent.AbsenceProven(
                        claim.token(),
                        claim.suspect(),
                        claim.incarnation(),
                        claim.proof().orElseThrow())));
    }

    private void refused(FenceRequest why, RegisterOutcome.Refused refused, long nowNs, Out out) {
        if (why instanceof FenceRequest.ClaimWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.claimRefused(refused, nowNs, out));
        } else if (why instanceof FenceRequest.ProvenClaimWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.claimRefused(refused, nowNs, out));
        } else if (why instanceof FenceRequest.ProofWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.ladder.proofRefused(refused, nowNs));
        } else if (why instanceof FenceRequest.PowerWanted wanted) {
            declarations.deliver(wanted.work(), d -> d.ladder.power.intentRefused(refused, nowNs));
        }
    }
}
