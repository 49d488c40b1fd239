package io.quorumfence.wire;

import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import java.util.Optional;

/** Chooses the checkpoint that a ballot block is a patch of, so that a large cell record fits. One thread only. */
final class BallotPacker {
    private final StorageBlocks blocks;
    private final Checkpoints checkpoints;
    /** That of the newest block read or written: all hosts then use the same, and readers have it in their cache. */
    private Checkpoint current = Checkpoint.none();

    private long currentVersion;

    BallotPacker(StorageBlocks blocks, Checkpoints checkpoints) {
        this.blocks = blocks;
        this.checkpoints = checkpoints;
    }

    void saw(long version, Checkpoint base) {
        if (version > currentVersion) {
            currentVersion = version;
            current = base;
        }
    }

    PackedBallot pack(BallotBlock block) {
        byte[] payload = blocks.ballotPayload(block);
        if (blocks.layout().format() == 1) {
            return new PackedBallot(payload, Optional.empty());
        }
        long version = block.decided().version();
        currentVersion = Math.max(currentVersion, version);
        return against(Checkpoint.none(), version, payload)
                .or(() -> against(current, version, payload))
                .or(() -> renewed(withCandidate(block).orElse(payload), version, payload))
                .or(() -> renewed(payload, version, payload))
                .orElseThrow();
    }

    /** A candidate names every permit by its place. With that list in it, one checkpoint serves both phases. */
    private Optional<byte[]> withCandidate(BallotBlock block) {
        if (block.candidate().isPresent()) {
            return Optional.empty();
        }
        Ballot any = Ballot.ZERO.next(0);
        return Optional.of(StorageBlocks.bytes(
                        new BallotCodec(), new BallotBlock(block.decided(), any, any, Optional.of(block.decided()))))
                .filter(bytes -> bytes.length <= blocks.layout().ballotRoom());
    }

    private Optional<PackedBallot> renewed(byte[] base, long version, byte[] payload) {
        current = checkpoints.keep(new Checkpoint(base));
        return against(current, version, payload);
    }

    private Optional<PackedBallot> against(Checkpoint base, long version, byte[] payload) {
        return BallotPatch.of(version, payload, base, blocks.layout())
                .map(patch -> new PackedBallot(
                        StorageBlocks.bytes(BallotPatch.CODEC, patch),
                        patch.needsCheckpoint() ? Optional.of(base) : Optional.empty()));
    }
}
