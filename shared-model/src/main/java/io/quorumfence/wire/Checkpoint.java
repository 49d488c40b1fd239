package io.quorumfence.wire;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An earlier ballot payload, too large for a block, that later blocks are patches of. It needs no MAC, because the
 * block that uses it names its hash. Confined to one thread.
 */
public final class Checkpoint {
    /** The base of a block that holds all of its bytes. */
    static final Id NONE = new Id(0, "");

    private final byte[] bytes;
    private final Id id;
    private @Nullable Patch patch;

    /** Names a checkpoint by its content. */
    public record Id(int length, String sha256) {}

    Checkpoint(byte[] bytes) {
        this.bytes = bytes;
        id = bytes.length == 0 ? NONE : new Id(bytes.length, Sha256.hex(bytes));
    }

    static Checkpoint none() {
        return new Checkpoint(new byte[0]);
    }

    public Id id() {
        return id;
    }

    /** Its write into a host's slot, in whole blocks. */
    public BlockWrite into(Layout.Range slot) {
        return new BlockWrite(slot.offset(), Arrays.copyOf(bytes, Layout.padded(bytes.length)), Entry.Stamp.NONE);
    }

    Optional<byte[]> patchTo(byte[] target, int limit) {
        if (patch == null) {
            patch = new Patch(bytes);
        }
        return patch.to(target, limit);
    }

    byte[] patched(byte[] steps, int limit) {
        return Patch.apply(steps, bytes, limit);
    }
}
