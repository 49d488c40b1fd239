package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.observation.StorageObservation;
import java.util.Map;
import java.util.Optional;

/** Routes storage results from {@link AgentCore} to the components that keep the lease and the cell record by them. */
final class StorageDesk {
    private StorageDesk() {}

    static void take(AgentState s, StorageObservation observation, long nowNs, Out out) {
        WorkerState worker = s.workers.get(observation.storage());
        if (worker == null) {
            throw new IllegalStateException("an observation of the unknown storage " + observation.storage());
        }
        if (observation instanceof StorageObservation.LaneOpened opened) {
            s.ballots.workerOpened(opened);
            s.workers.opened(worker);
        } else if (observation instanceof StorageObservation.LaneShut shut) {
            if (shut.forGood()) {
                s.disks.workerShutForGood(worker, nowNs);
            }
            s.ballots.workerShut(worker);
            s.workers.shut(worker, shut, out);
        } else if (observation instanceof StorageObservation.BeatRoundDone done) {
            if (finished(s, worker, done.op(), done.io(), nowNs)) {
                beatWritten(s, worker, done, nowNs);
            }
        } else if (observation instanceof StorageObservation.BeatsScanned done) {
            if (finished(s, worker, done.op(), done.io(), nowNs)) {
                readBeats(s, worker, done.beats(), done.io());
            }
        } else if (observation instanceof StorageObservation.MailRoundDone done) {
            if (finished(s, worker, done.op(), done.io(), nowNs)) {
                mailWritten(s, worker, done, nowNs, out);
            }
        } else if (observation instanceof StorageObservation.BallotsRead done) {
            boolean ok = finished(s, worker, done.op(), done.io(), nowNs);
            if (s.ballots.ballotsRead(worker, done, ok, nowNs)) {
                s.lease.hurryRound(nowNs); // the round tells the peers whose block to read
            }
        }
        s.permits.storageAnswered(nowNs, out);
    }

    /** Frees the worker; false when the operation failed or is not the one in flight. */
    private static boolean finished(AgentState s, WorkerState worker, long op, IoResult io, long nowNs) {
        if (!worker.awaits(op)) {
            return false;
        }
        s.disks.operationEnded(worker, io.ok(), nowNs);
        s.workers.finish(worker, io, nowNs);
        return io.ok();
    }

    private static void beatWritten(
            AgentState s, WorkerState worker, StorageObservation.BeatRoundDone done, long nowNs) {
        readBeats(s, worker, done.beats(), done.io());
        s.workers.readMail(worker, done.mail());
        for (MailEntry entry : worker.mail()) {
            s.replica.shownBy(entry.claimer(), entry.recordVersion() - (entry.sealsStorage() ? 1 : 0), nowNs);
        }
        s.lease.beatWritten(worker, nowNs);
        s.pill.landed(worker);
    }

    private static void mailWritten(
            AgentState s, WorkerState worker, StorageObservation.MailRoundDone done, long nowNs, Out out) {
        if (worker.purpose() == WorkerState.Purpose.SEAL) {
            s.storageChange.sealWritten(worker);
            return;
        }
        Optional<Sighting> before =
                done.suspectBeat().value().flatMap(beat -> Optional.ofNullable(worker.sighting(beat.host())));
        done.suspectBeat()
                .value()
                .ifPresent(beat -> see(s, worker, beat, done.io().endNs()));
        s.fencing.mailWritten(worker, before, done.suspectBeat(), nowNs, out);
    }

    private static void readBeats(AgentState s, WorkerState worker, Map<HostId, Slot<Beat>> beats, IoResult io) {
        s.workers.scanned(worker, io.endNs());
        for (Map.Entry<HostId, Slot<Beat>> entry : beats.entrySet()) {
            Optional<Beat> beat = entry.getValue().value();
            if (beat.isPresent() && !entry.getKey().equals(s.context.self())) {
                see(s, worker, beat.get(), io.endNs());
            }
        }
    }

    private static void see(AgentState s, WorkerState worker, Beat beat, long endNs) {
        s.workers.see(worker, beat, s.peers.begunBeforeNs(beat, endNs), endNs);
        s.replica.heardOf(beat.recordVersion(), endNs);
    }
}
