package io.quorumfence.agent.core;

import io.quorumfence.model.HostPhase;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.StorageObservation;

/**
 * Whether what was taken in needs nothing more than the lanes' next operations before the next tick. Most of what an
 * agent hears only says that all goes on as it did, and what follows from that is drawn at a tick for all of it
 * together (decisions 0171 and 0190). Asked once the observation was taken in; in doubt the answer is no.
 */
final class Calm {
    private Calm() {}

    static boolean holds(AgentState s, Observation observation, long nowNs) {
        if (observation instanceof StorageObservation.BallotsRead) {
            return !s.replica.hasNews();
        }
        boolean calm = isDatagram(observation) || (isRoutine(observation) && nobodyWaits(s) && s.lanes.hasNoMail());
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

    /** No start, no promise on its way to the siblings, no end of a life, and no newer record to read. */
    private static boolean nobodyWaits(AgentState s) {
        return !s.permits.isStartWaiting()
                && !s.lease.isArmingUnderWay()
                && s.local.phase() != HostPhase.LATCHED
                && s.replica.heardVersion() <= s.replica.knownVersion();
    }
}
