package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Lets one coordinator ask for the permits of a failover, so that the others do not repeat its work. Each bids at the
 * first agent that is fit, which accepts one of them. A coordinator leads unless it has lately been told otherwise, so
 * every fault here ends with several leaders and never with none. The cell record keeps that safe.
 */
final class Lead {
    /** Less than a second, so that each second step of an idle planner bids. */
    private static final long BID_NS = TimeUnit.MILLISECONDS.toNanos(900);

    private static final long ANSWER_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TERM_NS = RecoveryCalls.Bid.TERM.toNanos();

    /** The leader may go on bidding although it cannot place a VM that this coordinator can. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(4);

    private final RecoveryCalls.Bid bid;
    private long bidNs = Long.MIN_VALUE;
    private long followUntilNs = Long.MIN_VALUE;
    private long newestPermit;
    private long grantedNs = Long.MIN_VALUE;

    Lead(String process) {
        bid = new RecoveryCalls.Bid(process);
    }

    /** @param hasWork whether a VM needs a permit, or may soon, that the gate has not refused this coordinator */
    void step(Pass pass, boolean hasWork) {
        if (pass.facts.newestPermit() > newestPermit) {
            newestPermit = pass.facts.newestPermit();
            grantedNs = pass.nowNs;
        }
        if (hasWork && pass.nowNs >= bidNs + BID_NS) {
            arbiter(pass).ifPresent(agent -> {
                if (pass.nowNs > bidNs + TERM_NS) {
                    followUntilNs = pass.nowNs + ANSWER_NS;
                }
                bidNs = pass.nowNs;
                pass.commands.add(new RecoveryCommand.BidForLead(agent, bid));
            });
        }
    }

    private static Optional<HostId> arbiter(Pass pass) {
        return pass.facts.having(CellFacts.Health.FIT).stream()
                .filter(host -> pass.reports.containsKey(host) && pass.reports.get(host).takesLists)
                .findFirst();
    }

    void answered(boolean isAccepted, long nowNs) {
        followUntilNs = isAccepted ? Long.MIN_VALUE : nowNs + TERM_NS;
    }

    /** Whether this coordinator leads, or the leader has got no permit since the VM could have had one. */
    boolean allows(Attempt attempt, boolean isDown, long nowNs) {
        return nowNs >= followUntilNs
                || (isDown && nowNs - Math.max(attempt.leftToLeaderSince(nowNs), grantedNs) >= PATIENCE_NS);
    }
}
