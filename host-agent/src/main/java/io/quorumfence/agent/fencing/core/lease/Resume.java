package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.model.Incarnation;

/** Restores the lease in a restarted agent process, which must not outlast an end that the last process promised. */
final class Resume {
    private Resume() {}

    static void lease(LeaseState s) {
        s.idle = IdlePromise.of(s.facts);
        s.hold.inherit(s);
        s.longLease.inherit(s);
        s.sequence = Math.max(1, s.facts.processStartNs());
        boolean strange = s.facts.storedJoined()
                && s.facts.stored().filter(own -> !isKnown(s, own)).isPresent();
        s.isMisled = s.facts.record().isPresent() && (s.record().isEmpty() || strange);
        if (!s.local.isJoined()) {
            return;
        }
        s.renewals.floorNs = s.facts.processStartNs();
        if (s.facts.endPromised() || s.idle.binds()) {
            // The last process may have had a longer lease, by another profile. What is left of it is cut to the
            // present
            // length here: the shorter term reaches the keeper before anybody hears of it (rule 4).
            s.renewals.floorNs = Math.min(s.renewals.floorNs, s.facts.leaseEndNs() - s.selfNs());
        }
        // The last process may have been armed; until a complete list says otherwise the terms stay armed.
        boolean armed = s.facts.endPromised() || (s.policy.canArm() && s.policy.isArmedHere() && !s.idle.binds());
        s.arming.state = armed ? Arming.State.ARMING : Arming.State.UNARMED;
    }

    /**
     * Whoever may claim this incarnation reads of it, and writes its mail, where it joined: there alone it may renew.
     */
    static void checkRecord(LeaseState s) {
        s.isMisled =
                s.isMisled && !(s.replica.isRead() && s.local.isJoined() && isKnown(s, s.local.requireIncarnation()));
    }

    /** Whether this incarnation joined by the storages that the record is of. */
    private static boolean isKnown(LeaseState s, Incarnation own) {
        return s.record().filter(known -> known.isJoined(s.self(), own)).isPresent();
    }
}
