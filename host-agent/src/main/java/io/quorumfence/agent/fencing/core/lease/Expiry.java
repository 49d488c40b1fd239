package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.event.JournalEvent;

/** Notices that the lease is over, and decides whether that ends this incarnation. A late renewal never counts. */
final class Expiry {
    private Expiry() {}

    /** True when the lease is over and that ends this incarnation. */
    static boolean check(LeaseState s, long nowNs, Out out) {
        if (s.local.isJoined() && nowNs >= s.leaseEndNs() && hasNotBegun(s)) {
            s.renewals.floorNs = nowNs;
        }
        boolean over = s.local.isJoined() && nowNs >= s.leaseEndNs();
        if (over && endsIncarnation(s)) {
            return true;
        }
        if (over != s.leaseLossTold) {
            // Nobody counts on the end of a host that promised none, so its lease may live again (decision 0004).
            s.leaseLossTold = over;
            if (over) {
                out.event(new JournalEvent.LeaseLost(
                        s.self(), s.local.requireIncarnation().counter(), s.leaseEndNs()));
                s.policy.lost(nowNs, out);
            }
        }
        return false;
    }

    /**
     * Whether this process found no end promised, and has told its keeper nothing yet. It is as good as one that starts
     * now; a lease expiry would owe a reset that no watchdog enforces (rule 4, decision 0004).
     */
    private static boolean hasNotBegun(LeaseState s) {
        return !s.facts.endPromised()
                && !s.idle.binds()
                && s.renewals.toldExpiryNs == Timing.NEVER
                && s.renewals.floorNs == s.facts.processStartNs();
    }

    /**
     * Whether the end of the lease ends this incarnation. What was promised is done, whatever the switch says by now;
     * without a promise only a lease that was lost while the action was in force.
     */
    private static boolean endsIncarnation(LeaseState s) {
        // An idle host's lease that ran out during a restart of the agent is renewed, or ended by a claim.
        boolean inherited = s.idle.binds() && s.renewals.lastRenewalNs() <= s.facts.processStartNs();
        return s.arming.bounded() || (s.policy.inForce().isEnforceable() && !s.leaseLossTold && !inherited);
    }
}
