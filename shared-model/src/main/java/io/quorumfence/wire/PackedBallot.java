package io.quorumfence.wire;

import java.util.Optional;

/** A ballot block as it is to be written to one storage, with the checkpoint that must be there first. Immutable. */
public final class PackedBallot {
    private final byte[] payload;
    private final Optional<Checkpoint> checkpoint;

    PackedBallot(byte[] payload, Optional<Checkpoint> checkpoint) {
        this.payload = payload;
        this.checkpoint = checkpoint;
    }

    /** Empty when the block holds everything itself. */
    public Optional<Checkpoint> checkpoint() {
        return checkpoint;
    }

    byte[] payload() {
        return payload;
    }
}
