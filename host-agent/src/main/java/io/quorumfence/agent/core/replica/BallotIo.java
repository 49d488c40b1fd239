package io.quorumfence.agent.core.replica;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.StorageLanes;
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

/** Runs the register's reads and writes of ballot blocks on the storage lanes. */
public final class BallotIo {
    private final AgentContext context;
    private final StorageLanes lanes;
    private final RecordReplica replica;

    /** By storage: the generation of the register's operation that was last started there. */
    private final Map<StorageId, Long> generations = new HashMap<>();

    public BallotIo(AgentContext context, StorageLanes lanes, RecordReplica replica) {
        this.context = context;
        this.lanes = lanes;
        this.replica = replica;
    }

    public BallotIo copy(AgentContext context, StorageLanes lanes, RecordReplica replica) {
        BallotIo twin = new BallotIo(context, lanes, replica);
        twin.generations.putAll(generations);
        return twin;
    }

    /** Starts the next ballot operation on a ready lane; false when there is none. */
    public boolean useLane(Lane lane, boolean mayWrite, long nowNs, Out out) {
        Optional<RegisterWant> want = mayWrite ? replica.register.want(lane.id()) : Optional.empty();
        if (want.isPresent()) {
            generations.put(lane.id(), want.get().generation());
            StorageCommand command = want.get() instanceof RegisterWant.Round round
                    ? new StorageCommand.BallotRound(lane.id(), context.nextId(), round.block())
                    : new StorageCommand.ReadBallots(lane.id(), context.nextId());
            lanes.run(lane, Lane.Purpose.BALLOT, command, nowNs, out);
            return true;
        }
        HostId ahead = replica.isRead() ? replica.tidings.nextLook(lane, replica.register.knownVersion()) : null;
        if (ahead != null) {
            StorageCommand look = new StorageCommand.ReadBallot(lane.id(), context.nextId(), ahead);
            lanes.run(lane, Lane.Purpose.LOOK, look, nowNs, out);
        }
        return ahead != null;
    }

    public void laneOpened(StorageObservation.LaneOpened opened) {
        replica.laneOpened(opened);
    }

    /** Call it before the lane forgets its operation. */
    public void laneShut(Lane lane) {
        if (lane.isBusy() && lane.purpose() == Lane.Purpose.BALLOT) {
            replica.register.laneFailed(lane.id(), generation(lane));
        }
    }

    /** Takes in ballot blocks; true when the own block has come to show a newer record. */
    public boolean ballotsRead(Lane lane, StorageObservation.BallotsRead done, boolean ok, long nowNs) {
        if (lane.purpose() == Lane.Purpose.LOOK) {
            looked(lane, done.blocks().values(), nowNs);
            return false;
        }
        if (!ok) {
            replica.register.laneFailed(lane.id(), generation(lane));
            return false;
        }
        replica.register.roundTakes(lane.roundNs());
        replica.register.laneRead(lane.id(), generation(lane), done.blocks(), nowNs);
        Optional<BallotBlock> own =
                done.blocks().getOrDefault(context.self(), Slot.empty()).value();
        return done.wrote()
                && own.isPresent()
                && replica.tidings.showOwn(own.get().decided().version());
    }

    /** The block of somebody who knows a newer record, read by itself. */
    private void looked(Lane lane, Collection<Slot<BallotBlock>> blocks, long nowNs) {
        if (!replica.register.dropped().contains(lane.id())) {
            blocks.forEach(slot -> slot.value().ifPresent(block -> replica.register.shown(block.decided(), nowNs)));
        }
    }

    private long generation(Lane lane) {
        return generations.getOrDefault(lane.id(), 0L);
    }
}
