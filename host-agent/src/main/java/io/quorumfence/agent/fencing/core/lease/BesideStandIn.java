package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Terms;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.LocalObservation;

/** Tells the stand-in of a long lease, and adopts the renewals that it made while this agent stalled (rule 21). */
final class BesideStandIn {
    private long announcedNs;
    private long adoptedEndNs;

    /** The agent may stall just before it gives a long lease to the keeper, so the stand-in has to publish it too. */
    void beforeBeat(LeaseState s, Terms terms, long nowNs, Out out) {
        long endNs = terms.selfNs() > s.timing.selfNs() ? nowNs + terms.selfNs() : 0;
        if (endNs != announcedNs) {
            announcedNs = endNs;
            out.command(new LocalCommand.AnnounceLease(endNs));
        }
    }

    void spoke(LeaseState s, LocalObservation.StandInSpoke spoke, long nowNs) {
        s.sequence = Math.max(s.sequence, spoke.spokeNs());
        boolean renewed = spoke.leaseEndNs() > adoptedEndNs;
        adoptedEndNs = spoke.leaseEndNs();
        if (!s.local.isJoined() || s.isFrozen()) {
            return;
        }
        if (renewed) {
            s.renewals.networkNs = Math.max(s.renewals.networkNs, Math.min(nowNs, adoptedEndNs - s.selfNs()));
        }
        // Its requests outrank what this agent has published so far.
        s.workers.forgetTerms();
        s.longLease.forgetBeats(s, nowNs);
        ArmingRules.tell(s);
    }
}
