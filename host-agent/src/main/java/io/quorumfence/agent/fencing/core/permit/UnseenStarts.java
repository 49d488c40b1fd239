package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;

/**
 * Tracks redeemed permits whose VM was never seen here. Such a start may hang in libvirt, where no list shows it, so
 * this host must not report its VMs gone yet.
 */
final class UnseenStarts {
    private final PermitContext agent;
    private final LocalPermits permits;

    UnseenStarts(PermitContext agent, LocalPermits permits) {
        this.agent = agent;
        this.permits = permits;
    }

    /** Whether a start may be under way for an earlier incarnation, whose permits may not have ended yet. */
    boolean mayOlderStart() {
        return agent.replica.ownPermits().stream()
                .anyMatch(permit -> mayStart(permit)
                        && agent.local.requireIncarnation().isLaterThan(permit.destinationIncarnation()));
    }

    /** Whether a start under it may be under way, whichever incarnation of this boot redeemed it. */
    private boolean mayStart(Permit permit) {
        return isUnseen(permit) && permit.destinationIncarnation().counter() > permits.clearedCounter;
    }

    /**
     * Whether this incarnation redeemed a permit whose VM was never seen here. False once it has ended and was found to
     * have no VM or start left, because it redeems nothing after its end.
     */
    boolean mayStartUnseen() {
        return mayStartUnseen(agent.local.requireIncarnation());
    }

    private boolean mayStartUnseen(Incarnation incarnation) {
        if (permits.clearedCounter == incarnation.counter()) {
            return false;
        }
        if (agent.record().isEmpty()) {
            return true; // an earlier process of this incarnation had one, and it is lost
        }
        return agent.replica.ownPermits().stream()
                .anyMatch(permit ->
                        isUnseen(permit) && permit.destinationIncarnation().equals(incarnation));
    }

    /** Redeemed, and its VM was never seen. */
    private boolean isUnseen(Permit permit) {
        return permit.stage() == PermitStage.REDEEMED && !permit.isMove() && !permits.isSpent(permit.id());
    }

    /** Ends the permits of a host that leaves, since no later join will. Those whose start may be under way stay. */
    void endPermits(long nowNs) {
        for (Permit held : agent.replica.ownRedeemed()) {
            if (!mayStart(held)) {
                permits.end(held.id(), true, nowNs);
            }
        }
    }
}
