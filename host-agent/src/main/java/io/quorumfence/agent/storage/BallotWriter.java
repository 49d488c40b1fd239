package io.quorumfence.agent.storage;

import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Checkpoint;
import io.quorumfence.wire.PackedBallot;
import io.quorumfence.wire.StorageBlocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns this host's ballot block into the writes of its two copies. Each copy is preceded by its checkpoint unless its
 * slot holds that already. The copy that goes second must be readable by itself meanwhile, since any write may be the
 * last. Confined to the worker's thread.
 */
final class BallotWriter {
    private final StorageBlocks blocks;
    private final Ballots ballots;
    private final int self;
    private final OwnSlot slot;
    /** What both slots are known to hold. */
    private Optional<Checkpoint.Id> held = Optional.empty();
    /** Whether a valid copy may lack its checkpoint, which {@link OwnSlot} cannot see. */
    private boolean doubtful;

    private Optional<Checkpoint.Id> tried = Optional.empty();

    /** @param usesCheckpoint whether a copy that lies there now names one */
    BallotWriter(StorageBlocks blocks, Ballots ballots, int self, OwnSlot slot, boolean usesCheckpoint) {
        this.blocks = blocks;
        this.ballots = ballots;
        this.self = self;
        this.slot = slot;
        doubtful = usesCheckpoint;
    }

    OwnSlot slot() {
        return slot;
    }

    /**
     * The writes, in their order; none when the storage failed a read that they depend on.
     *
     * @throws CeilingException when the block is too large for the storage
     */
    List<WorkerIo.OwnWrite> writes(BallotBlock block, Ballots.Source<WorkerGoneException> source)
            throws WorkerGoneException {
        PackedBallot packed = ballots.pack(block);
        Optional<Checkpoint.Id> needed = packed.checkpoint().map(Checkpoint::id);
        int first = slot.nextCopy();
        List<Optional<Checkpoint.Id>> inSlots = List.of(held, held);
        if (doubtful || (needed.isPresent() && !needed.equals(held))) {
            Optional<List<Optional<Ballots.Whole>>> found = ballots.inspect(self, source);
            if (found.isEmpty()) {
                return List.of();
            }
            List<Optional<Ballots.Whole>> copies = found.get();
            first = sequence(copies.get(first)) > sequence(copies.get(1 - first)) ? 1 - first : first;
            inSlots = copies.stream()
                    .map(copy -> copy.flatMap(Ballots.Whole::checkpoint))
                    .toList();
            doubtful = true;
            held = Optional.empty();
        }
        tried = needed;
        long number = slot.takeNumber();
        List<WorkerIo.OwnWrite> writes = new ArrayList<>();
        for (int copy : new int[] {first, 1 - first}) {
            Optional<BlockWrite> before = inSlots.get(copy).equals(needed)
                    ? Optional.empty()
                    : packed.checkpoint().map(it -> it.into(blocks.layout().checkpoint(self, copy)));
            writes.add(new WorkerIo.OwnWrite(slot, copy, blocks.sealBallot(self, copy, number, packed), before));
        }
        return writes;
    }

    private static long sequence(Optional<Ballots.Whole> copy) {
        return copy.map(Ballots.Whole::writeSequence).orElse(-1L);
    }

    /** All of the last {@link #writes} have landed. */
    void acknowledged() {
        doubtful = false;
        held = tried.or(() -> held);
    }
}
