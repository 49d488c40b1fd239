package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.RegisterWant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Runs the register's reads and writes of ballot blocks on the storage workers. */
public final class BallotIo {
    private final AgentContext context;
    private final WorkerStates workers;
    private final RecordReplica replica;

    /** By storage: the generation of the register's operation that was last started there. */
    private final Map<StorageId, Long> generations = new HashMap<>();

    public BallotIo(AgentContext context, WorkerStates workers, RecordReplica replica) {
        this.context = context;
        this.workers = workers;
        this.replica = replica;
    }

    /** Starts the next ballot operation on a ready worker; false when there is none. */
    public boolean useWorker(WorkerState worker, boolean mayWrite, long nowNs, Out out) {
        Optional<RegisterWant> want = mayWrite ? replica.register.want(worker.id()) : Optional.empty();
        if (want.isPresent()) {
            generations.put(worker.id(), want.get().generation());
            StorageCommand command = want.get() instanceof RegisterWant.Round round
                    ? new StorageCommand.BallotRound(worker.id(), context.nextId(), round.block())
                    : new StorageCommand.ReadBallots(worker.id(), context.nextId());
            workers.run(worker, WorkerState.Purpose.BALLOT, command, nowNs, out);
            return true;
        }
        HostId ahead = replica.isRead() ? replica.tidings.nextLook(worker, replica.register.knownVersion()) : null;
        if (ahead != null) {
            StorageCommand look = new StorageCommand.ReadBallot(worker.id(), context.nextId(), ahead);
            workers.run(worker, WorkerState.Purpose.LOOK, look, nowNs, out);
        }
        return ahead != null;
    }

    public void workerOpened(StorageObservation.LaneOpened opened) {
        replica.workerOpened(opened);
    }

    /** Call it before the worker forgets its operation. */
    public void workerShut(WorkerState worker) {
        if (worker.isBusy() && worker.purpose() == WorkerState.Purpose.BALLOT) {
            replica.register.workerFailed(worker.id(), generation(worker));
        }
    }

    /** Takes in ballot blocks; true when the own block has come to show a newer record. */
    public boolean ballotsRead(WorkerState worker, StorageObservation.BallotsRead done, boolean ok, long nowNs) {
        if (worker.purpose() == WorkerState.Purpose.LOOK) {
            looked(worker, done.blocks().values(), nowNs);
            return false;
        }
        if (!ok) {
            replica.register.workerFailed(worker.id(), generation(worker));
            return false;
        }
        replica.register.roundTakes(worker.roundNs());
        replica.register.workerRead(worker.id(), generation(worker), done.blocks(), nowNs);
        Optional<BallotBlock> own =
                done.blocks().getOrDefault(context.self(), Slot.empty()).value();
        return done.wrote()
                && own.isPresent()
                && replica.tidings.showOwn(own.get().decided().version());
    }

    /** The block of somebody who knows a newer record, read by itself. */
    private void looked(WorkerState worker, Collection<Slot<BallotBlock>> blocks, long nowNs) {
        if (!replica.register.dropped().contains(worker.id())) {
            blocks.forEach(slot -> slot.value().ifPresent(block -> replica.register.shown(block.decided(), nowNs)));
        }
    }

    private long generation(WorkerState worker) {
        return generations.getOrDefault(worker.id(), 0L);
    }
}
