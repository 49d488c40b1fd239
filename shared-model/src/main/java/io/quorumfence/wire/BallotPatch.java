package io.quorumfence.wire;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The payload of a format 2 ballot block: the format 1 payload as a patch of a checkpoint, so that a cell record can be
 * larger than a block.
 *
 * @param version of the decided record, so that a reader can pass over an outdated block without its checkpoint
 */
record BallotPatch(long version, Checkpoint.Id base, ByteBuffer steps) {
    /** The most that the fields around the steps take. */
    static final int HEAD = 64;

    static final PayloadCodec<BallotPatch> CODEC = new PayloadCodec<>() {
        @Override
        public void write(Payload.Writer to, BallotPatch patch) {
            to.number(patch.version);
            to.number(patch.base.length());
            to.bytes(HexFormat.of().parseHex(patch.base.sha256()));
            to.bytes(patch.steps.array());
        }

        @Override
        public BallotPatch read(Payload.Reader from) {
            return new BallotPatch(
                    from.number(),
                    new Checkpoint.Id(from.small(), HexFormat.of().formatHex(from.bytes())),
                    ByteBuffer.wrap(from.bytes()));
        }
    };

    boolean needsCheckpoint() {
        return !base.equals(Checkpoint.NONE);
    }

    /** Empty when the patch does not fit into a block of the layout. */
    static Optional<BallotPatch> of(long version, byte[] payload, Checkpoint base, Layout layout) {
        return base.patchTo(payload, layout.ballotBlock() - BlockFrame.OVERHEAD - HEAD)
                .map(steps -> new BallotPatch(version, base.id(), ByteBuffer.wrap(steps)));
    }
}
