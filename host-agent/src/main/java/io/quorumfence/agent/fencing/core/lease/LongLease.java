package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Timing;

/**
 * The long lease of a lone host (rule 26). No host majority can renew its lease, so each renewal by storage lasts for
 * minutes. Like a hold, it is published before it is in force, and shortened before that is published.
 */
final class LongLease {

    private static final long UNPUBLISHED = Long.MAX_VALUE;

    /** Every beat that began after this time carries the long lease. */
    private long sinceNs = UNPUBLISHED;

    /** The end while no beat of this process has renewed the long lease. */
    private long fixedEndNs = Timing.NEVER;

    /** A peer that joins takes over an operator's hold, so the terms must then show a hold. */
    private boolean besideHold;

    boolean isPublished() {
        return sinceNs != UNPUBLISHED;
    }

    boolean marksTerms() {
        return isPublished() && !besideHold;
    }

    /** 0 while the host publishes no long lease. */
    long lengthNs(LeaseState s) {
        return isPublished() ? s.config.deadlines().alone().toNanos() : 0;
    }

    /** In the past without a long lease. */
    long endNs(LeaseState s) {
        return s.renewals.storageNs > sinceNs ? s.renewals.storageNs + lengthNs(s) : fixedEndNs;
    }

    /** Keeps what is left of the last process's lease. */
    void inherit(LeaseState s) {
        if (s.local.isJoined() && s.isAlone()) {
            sinceNs = s.facts.processStartNs();
            fixedEndNs = Math.min(s.facts.leaseEndNs(), sinceNs + lengthNs(s));
        }
    }

    void progress(LeaseState s, long nowNs) {
        besideHold = s.hold.leftNs(nowNs) > 0;
        boolean wanted = s.local.isJoined() && s.isAlone();
        if (wanted && !isPublished()) {
            sinceNs = nowNs;
            ArmingRules.tell(s);
        } else if (!wanted && isPublished() && s.renews(nowNs)) {
            cutTo(Timing.NEVER);
            ArmingRules.tell(s);
        }
    }

    /** No beat that has begun so far extends the long lease any further. */
    void forgetBeats(LeaseState s, long nowNs) {
        if (isPublished()) {
            fixedEndNs = endNs(s);
            sinceNs = nowNs;
        }
    }

    /** Stops publishing the long lease. The keeper has to get the new end before the next beat or request. */
    void cutTo(long endNs) {
        sinceNs = UNPUBLISHED;
        fixedEndNs = endNs;
    }
}
