package io.quorumfence.agent.core.permit;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;

/** Redeemed permits whose VM was never seen here. Such a start may hang in libvirt, where no list shows it. */
final class UnseenStarts {
    private final PermitContext agent;
    private final LocalPermits permits;

    UnseenStarts(PermitContext agent, LocalPermits permits) {
        this.agent = agent;
        this.permits = permits;
    }

    /** Whoever is found cleared speaks for the lives before it, too, whose permits may not have ended yet. */
    boolean mayOlderStart() {
        return agent.replica.ownPermits().stream()
                .anyMatch(permit ->
                        mayStart(permit) && agent.local.requireLife().isLaterThan(permit.destinationIncarnation()));
    }

    /** Whether a start under it may be under way, whichever life of this boot redeemed it. */
    private boolean mayStart(Permit permit) {
        return isUnseen(permit) && permit.destinationIncarnation().counter() > permits.clearedCounter;
    }

    /**
     * Whether this life redeemed a permit whose VM was never seen here. Not once it was found cleared: a latched life
     * redeems nothing any more.
     */
    boolean mayStartUnseen() {
        return mayStartUnseen(agent.local.requireLife());
    }

    private boolean mayStartUnseen(Incarnation life) {
        if (permits.clearedCounter == life.counter()) {
            return false;
        }
        if (agent.record().isEmpty()) {
            return true; // an earlier process of this life had one, and it is lost
        }
        return agent.replica.ownPermits().stream()
                .anyMatch(permit ->
                        isUnseen(permit) && permit.destinationIncarnation().equals(life));
    }

    /** Redeemed, and its VM was never seen. */
    private boolean isUnseen(Permit permit) {
        return permit.stage() == PermitStage.REDEEMED && !permit.isMove() && !permits.isSpent(permit.id());
    }

    /** A next life would say that these VMs are gone; here none comes. A start that may be under way says nothing. */
    void endPermits(long nowNs) {
        for (Permit held : agent.replica.ownRedeemed()) {
            if (!mayStart(held)) {
                permits.end(held.id(), true, nowNs);
            }
        }
    }
}
