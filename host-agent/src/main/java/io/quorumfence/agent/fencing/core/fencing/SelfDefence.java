package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.Optional;

/**
 * Withdraws a fence claim on this host while it is joined and not frozen, unless the claim has become a power intent.
 * Otherwise a claimer that has died would keep a healthy host from renewing its lease (rule 8). The withdrawal needs a
 * storage majority, which shows that the host is alive. The host tries even if its mail already tells it to stop its
 * VMs, because the cell record decides whether the withdrawal or a proof comes first.
 */
final class SelfDefence {
    private SelfDefence() {}

    static void progress(FencingContext s, CellRecord record, long nowNs) {
        // A joined host without a lease has promised no end, and its lease may live again (decision 0004).
        if (!s.local.isJoined() || s.lease.isFrozen()) {
            return;
        }
        Optional<Claim> claim = record.openClaimOn(s.self(), s.local.requireIncarnation());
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
