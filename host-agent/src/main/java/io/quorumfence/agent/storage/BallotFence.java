package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stops the Paxos proposals that are under way while an emptied storage is formatted again. It writes a Paxos promise
 * far above every ballot into this host's block on the storages that stay. A proposer that counted the emptied storage
 * before, and reaches one of these only after they were copied, reads it there and gives up: else it would decide with
 * a vote that is remembered nowhere (decision 0020). Blocks with the storages.
 */
final class BallotFence {
    /** No proposer gets this far above what is visible: every further ballot costs it a read that shows it here. */
    static final long ROUNDS = 1L << 20;

    private final CellConfig config;
    private final MacKeys keys;

    BallotFence(CellConfig config, MacKeys keys) {
        this.config = config;
        this.keys = keys;
    }

    /** The block of this host that overtakes every ballot for the newest version; its own vote stays in it. */
    static Optional<BallotBlock> block(Map<Integer, BallotBlock> newest, int self) {
        Collection<BallotBlock> blocks = newest.values();
        Optional<CellRecord> decided =
                blocks.stream().map(BallotBlock::decided).reduce((a, b) -> b.version() > a.version() ? b : a);
        return decided.map(record -> {
            long round = blocks.stream()
                    .filter(block -> block.decided().version() == record.version())
                    .mapToLong(block -> block.promised().round())
                    .max()
                    .orElse(0);
            Ballot raised = new Ballot(round + ROUNDS, self);
            BallotBlock own = newest.get(self);
            return own != null && own.decided().version() == record.version()
                    ? new BallotBlock(record, raised, own.accepted(), own.candidate())
                    : new BallotBlock(record, raised, Ballot.ZERO, Optional.empty());
        });
    }

    /** Writes it to both copies on one storage, as the next write of this host, whose worker we hold. */
    void write(StorageSpec storage, StorageLink worker, StorageHeader header, BallotBlock block)
            throws WorkerGoneException, StorageInitException {
        int self = config.indexOf(config.host());
        StorageBlocks blocks = new StorageBlocks(keys, header);
        ByteBuffer pair = run(storage, worker, WorkerOp.read(header.layout().ballot(self)))
                .get(0);
        Ballots ballots = new Ballots(blocks);
        OwnSlot slot = new OwnSlot(ballots.open(self, pair, worker::read), 0);
        List<BlockWrite> writes = new BallotWriter(blocks, ballots, self, slot, ballots.usesCheckpoint(self, pair))
                .writes(block, worker::read).stream()
                        .flatMap(write -> write.steps().stream())
                        .toList();
        if (writes.isEmpty()) {
            throw failed(storage, "its checkpoints cannot be read");
        }
        run(storage, worker, new WorkerOp(writes, List.of()));
    }

    private static StorageInitException failed(StorageSpec storage, String why) {
        return new StorageInitException("storage " + storage.id() + ": the ballot fence could not be written: " + why
                + "; the chosen storages are not initialised, so run the command again");
    }

    private static List<ByteBuffer> run(StorageSpec storage, StorageLink worker, WorkerOp op)
            throws WorkerGoneException, StorageInitException {
        WorkerReply reply = worker.run(op);
        if (!reply.ok()) {
            throw failed(storage, reply.text());
        }
        return reply.reads();
    }
}
