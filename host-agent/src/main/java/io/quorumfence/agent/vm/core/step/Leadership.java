package io.quorumfence.agent.vm.core.step;

import io.quorumfence.model.recovery.RecoveryCalls.Bid;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;

/** Gives the lead in a failover to the first coordinator that bids, until that stops bidding. No safety rests on it. */
final class Leadership {
    private String leader = "";
    private long untilNs = Long.MIN_VALUE;

    Receipt bid(Bid bid, long nowNs) {
        if (nowNs < untilNs && !leader.equals(bid.process())) {
            return new Receipt(false, "another coordinator leads");
        }
        leader = bid.process();
        untilNs = nowNs + Bid.TERM.toNanos();
        return Receipt.ACCEPTED;
    }
}
