package io.quorumfence.agent.core.fencing;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.Optional;

/**
 * A claimed host that goes on withdraws the claim itself while no power intent is open (rule 8, H15a): it can
 * reach a storage majority, so a witness sees it. Also when the mailbox says execute: its claimer may be dead, and the
 * record puts the withdrawal and a proof in order.
 */
final class SelfDefence {
    private SelfDefence() {}

    static void progress(FencingContext s, CellRecord record, long nowNs) {
        // A joined host without a lease has promised no end, and its lease may live again (decision 0004).
        if (!s.local.isJoined() || s.lease.isFrozen()) {
            return;
        }
        Optional<Claim> claim = record.openClaimOn(s.self(), s.local.requireLife());
        if (claim.isEmpty()) {
            return;
        }
        if (claim.get().stage() == ClaimStage.CLAIMED) {
            FenceToken token = claim.get().token();
            s.submitOnce(
                    new RecordChange.Withdraw(token, s.self(), false), new FenceRequest.WithdrawWanted(token), nowNs);
        }
    }
}
