package io.quorumfence.agent.fencing.core;

import io.quorumfence.model.HostPhase;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.StorageObservation;

/**
 * Decides whether the core may defer the rest of a step to the next tick, and only give the storage workers their next
 * operations. Most observations say only that nothing has changed, so one tick can act on all of them together
 * (decisions 0171 and 0190). The core asks after it has taken the observation in; in doubt the answer is no.
 */
final class Calm {
    private Calm() {}

    static boolean holds(AgentState s, Observation observation, long nowNs) {
        if (observation instanceof StorageObservation.BallotsRead) {
            return !s.replica.hasNews();
        }
        boolean calm = isDatagram(observation) || (isRoutine(observation) && nobodyWaits(s) && s.workers.hasNoMail());
        // Nobody acts on a host that this one has just seen.
        return calm && !(maySpeakOfSuspects(s, observation) && s.detector.isAnyOver(nowNs));
    }

    private static boolean maySpeakOfSuspects(AgentState s, Observation observation) {
        if (s.detector.suspects().isEmpty()) {
            return false;
        }
        if (observation instanceof PeerObservation.AckRequestArrived arrived) {
            return s.detector.isSuspected(arrived.request().from());
        }
        return !(observation instanceof PeerObservation.AckArrived);
    }

    /** They come by the hundred in a beat of a large cell, and each only tells something of one peer. */
    static boolean isDatagram(Observation observation) {
        return observation instanceof PeerObservation.AckRequestArrived
                || observation instanceof PeerObservation.AckArrived
                || (observation instanceof PeerObservation.MessageArrived arrived
                        && arrived.message() instanceof PeerMessage.JoinRequest);
    }

    /** What has to follow at once was done, or asked for, as it was taken in. */
    private static boolean isRoutine(Observation observation) {
        return observation instanceof StorageObservation.BeatRoundDone
                || observation instanceof StorageObservation.BeatsScanned
                || observation instanceof EffectObservation.RecordStored
                || observation instanceof EffectObservation.BarrierStored
                || observation instanceof RequestObservation.AbsenceAsked
                || observation instanceof LocalObservation.KeeperSeen
                || observation instanceof LocalObservation.VmsListed;
    }

    /** No start, no promise on its way to the siblings, no end of an incarnation, and no newer record to read. */
    private static boolean nobodyWaits(AgentState s) {
        return !s.permits.isStartWaiting()
                && !s.lease.isArmingUnderWay()
                && s.local.phase() != HostPhase.LATCHED
                && s.replica.heardVersion() <= s.replica.knownVersion();
    }
}
