package io.quorumfence.agent.core;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.Sighting;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.observation.StorageObservation;
import java.util.Map;
import java.util.Optional;

/** Hands the results of storage operations to the components. */
final class StorageDesk {
    private StorageDesk() {}

    static void take(AgentState s, StorageObservation observation, long nowNs, Out out) {
        Lane lane = s.lanes.get(observation.storage());
        if (lane == null) {
            throw new IllegalStateException("an observation of the unknown storage " + observation.storage());
        }
        if (observation instanceof StorageObservation.LaneOpened opened) {
            s.ballots.laneOpened(opened);
            s.lanes.opened(lane);
        } else if (observation instanceof StorageObservation.LaneShut shut) {
            if (shut.forGood()) {
                s.disks.laneShutForGood(lane, nowNs);
            }
            s.ballots.laneShut(lane);
            s.lanes.shut(lane, shut, out);
        } else if (observation instanceof StorageObservation.BeatRoundDone done) {
            if (finished(s, lane, done.op(), done.io(), nowNs)) {
                beatWritten(s, lane, done, nowNs);
            }
        } else if (observation instanceof StorageObservation.BeatsScanned done) {
            if (finished(s, lane, done.op(), done.io(), nowNs)) {
                readBeats(s, lane, done.beats(), done.io());
            }
        } else if (observation instanceof StorageObservation.MailRoundDone done) {
            if (finished(s, lane, done.op(), done.io(), nowNs)) {
                mailWritten(s, lane, done, nowNs, out);
            }
        } else if (observation instanceof StorageObservation.BallotsRead done) {
            boolean ok = finished(s, lane, done.op(), done.io(), nowNs);
            if (s.ballots.ballotsRead(lane, done, ok, nowNs)) {
                s.lease.hurryRound(nowNs); // the round tells the peers whose block to read
            }
        }
        s.permits.storageAnswered(nowNs, out);
    }

    /** Frees the lane; false when the operation failed or is not the one in flight. */
    private static boolean finished(AgentState s, Lane lane, long op, IoResult io, long nowNs) {
        if (!lane.awaits(op)) {
            return false;
        }
        s.disks.operationEnded(lane, io.ok(), nowNs);
        s.lanes.finish(lane, io, nowNs);
        return io.ok();
    }

    private static void beatWritten(AgentState s, Lane lane, StorageObservation.BeatRoundDone done, long nowNs) {
        readBeats(s, lane, done.beats(), done.io());
        s.lanes.readMail(lane, done.mail());
        for (MailEntry entry : lane.mail()) {
            s.replica.shownBy(entry.claimer(), entry.recordVersion() - (entry.sealsStorage() ? 1 : 0), nowNs);
        }
        s.lease.beatWritten(lane, nowNs);
        s.pill.landed(lane);
    }

    private static void mailWritten(
            AgentState s, Lane lane, StorageObservation.MailRoundDone done, long nowNs, Out out) {
        if (lane.purpose() == Lane.Purpose.SEAL) {
            s.storageChange.sealWritten(lane);
            return;
        }
        Optional<Sighting> before =
                done.suspectBeat().value().flatMap(beat -> Optional.ofNullable(lane.sighting(beat.host())));
        done.suspectBeat()
                .value()
                .ifPresent(beat -> see(s, lane, beat, done.io().endNs()));
        s.fencing.mailWritten(lane, before, done.suspectBeat(), nowNs, out);
    }

    private static void readBeats(AgentState s, Lane lane, Map<HostId, Slot<Beat>> beats, IoResult io) {
        s.lanes.scanned(lane, io.endNs());
        for (Map.Entry<HostId, Slot<Beat>> entry : beats.entrySet()) {
            Optional<Beat> beat = entry.getValue().value();
            if (beat.isPresent() && !entry.getKey().equals(s.context.self())) {
                see(s, lane, beat.get(), io.endNs());
            }
        }
    }

    private static void see(AgentState s, Lane lane, Beat beat, long endNs) {
        s.lanes.see(lane, beat, s.peers.begunBeforeNs(beat, endNs), endNs);
        s.replica.heardOf(beat.recordVersion(), endNs);
    }
}
