package io.quorumfence.agent.core.permit;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;

/** Redeemed permits whose VM was never seen here. Such a start may hang in libvirt, where no list shows it. */
final class UnseenStarts {
    private UnseenStarts() {}

    /** Whoever is found cleared speaks for the lives before it, too, whose permits may not have ended yet. */
    static boolean mayOlderStart(PermitState s) {
        return s.replica.ownPermits().stream()
                .anyMatch(permit ->
                        mayStart(s, permit) && s.local.requireLife().isLaterThan(permit.destinationIncarnation()));
    }

    /** Whether a start under it may be under way, whichever life of this boot redeemed it. */
    private static boolean mayStart(PermitState s, Permit permit) {
        return isUnseen(s, permit) && permit.destinationIncarnation().counter() > s.clearedCounter;
    }

    /**
     * Whether this life redeemed a permit whose VM was never seen here. Not once it was found cleared: a latched life
     * redeems nothing any more.
     */
    static boolean mayStartUnseen(PermitState s) {
        return mayStartUnseen(s, s.local.requireLife());
    }

    private static boolean mayStartUnseen(PermitState s, Incarnation life) {
        if (s.clearedCounter == life.counter()) {
            return false;
        }
        if (s.record().isEmpty()) {
            return true; // an earlier process of this life had one, and it is lost
        }
        return s.replica.ownPermits().stream()
                .anyMatch(permit ->
                        isUnseen(s, permit) && permit.destinationIncarnation().equals(life));
    }

    /** Redeemed, and its VM was never seen. */
    private static boolean isUnseen(PermitState s, Permit permit) {
        return permit.stage() == PermitStage.REDEEMED && !permit.isMove() && !s.seenRunning.contains(permit.id());
    }

    /** A next life would say that these VMs are gone; here none comes. A start that may be under way says nothing. */
    static void endPermits(PermitState s, long nowNs) {
        for (Permit held : s.replica.ownRedeemed()) {
            if (!mayStart(s, held)) {
                s.end(held.id(), true, nowNs);
            }
        }
    }
}
