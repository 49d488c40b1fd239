package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.model.Claim;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;

/** Takes in what the record has decided about this host's claims. */
final class FenceOutcomes {
    private FenceOutcomes() {}

    static void answered(FencingState s, FenceRequest why, RegisterOutcome outcome, long nowNs, Out out) {
        if (outcome instanceof RegisterOutcome.Decided decided) {
            decided(s, why, decided.record(), nowNs, out);
        } else if (outcome instanceof RegisterOutcome.Refused refused) {
            refused(s, why, refused, nowNs, out);
        } else if (why instanceof FenceRequest.PowerRead asked) {
            PowerRung.fresh(s, asked);
        } else if (why instanceof FenceRequest.OwnShellRead asked) {
            Ladder.fresh(s, asked);
        } else if (why instanceof FenceRequest.ShellRead asked) {
            LentShells.fresh(s, asked, nowNs, out);
        }
    }

    private static void decided(FencingState s, FenceRequest why, CellRecord record, long nowNs, Out out) {
        if (why instanceof FenceRequest.ClaimWanted wanted) {
            Declaration.claimed(s, wanted, record, nowNs, out);
        } else if (why instanceof FenceRequest.ProofWanted wanted) {
            Ladder.proven(s, wanted, record, out);
        } else if (why instanceof FenceRequest.PowerWanted wanted) {
            PowerRung.intended(s, wanted, out);
        } else if (why instanceof FenceRequest.AbandonWanted wanted) {
            PowerIntents.abandoned(record, wanted.token(), out);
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

    private static void refused(
            FencingState s, FenceRequest why, RegisterOutcome.Refused refused, long nowNs, Out out) {
        if (why instanceof FenceRequest.ClaimWanted wanted) {
            Declaration.claimRefused(s, wanted, refused, nowNs, out);
        } else if (why instanceof FenceRequest.ProofWanted wanted) {
            Ladder.proofRefused(s, wanted, refused, nowNs);
        } else if (why instanceof FenceRequest.PowerWanted wanted) {
            PowerRung.refused(s, wanted, refused, nowNs);
        }
    }

    /** Ends the work on claims that are no longer open, or no longer this host's. */
    static void applied(FencingState s, CellRecord record, Out out) {
        s.works.values().removeIf(work -> isOver(s, work, record, out));
    }

    private static boolean isOver(FencingState s, FenceWork work, CellRecord record, Out out) {
        if (work.token == null || work.stage == FenceWork.Stage.CLAIMING) {
            return false;
        }
        Claim claim = record.claim(work.token).orElse(null);
        boolean ours = claim != null && claim.isOpen() && claim.claimer().equals(s.self());
        if (!ours) {
            work.releaseLock(out);
        }
        return !ours;
    }
}
