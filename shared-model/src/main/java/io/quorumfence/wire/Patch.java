package io.quorumfence.wire;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Describes bytes as pieces of other bytes, the base, so that a large cell record fits into a ballot block. A patch is
 * a sequence of steps; each appends some new bytes and then a piece of the base. An object indexes one base. Immutable;
 * any thread.
 */
final class Patch {
    /** The index holds the base in pieces of this length, so a common run of twice that is always found. */
    private static final int WINDOW = 16;

    private final byte[] base;
    /** Open addressing: the offset of a window plus one, or 0. Equal windows keep the first. */
    private final int[] index;

    Patch(byte[] base) {
        this.base = base;
        index = new int[Integer.highestOneBit(base.length / WINDOW + 1) * 4];
        ByteBuffer words = ByteBuffer.wrap(base);
        for (int at = 0; at + WINDOW <= base.length; at += WINDOW) {
            int place = place(words, at);
            if (index[place] == 0) {
                index[place] = at + 1;
            }
        }
    }

    /** Where the index holds this window, or would. */
    private int place(ByteBuffer words, int at) {
        long hash = (words.getLong(at) * 0x9E3779B97F4A7C15L + words.getLong(at + Long.BYTES)) * 0xC2B2AE3D27D4EB4FL;
        int mask = index.length - 1;
        int place = (int) (hash >>> 40) & mask;
        while (index[place] != 0
                && !Arrays.equals(base, index[place] - 1, index[place] - 1 + WINDOW, words.array(), at, at + WINDOW)) {
            place = (place + 1) & mask;
        }
        return place;
    }

    /** The patch that makes the target from the base; empty when it is longer than the limit. */
    Optional<byte[]> to(byte[] target, int limit) {
        Payload.Writer patch = new Payload.Writer();
        ByteBuffer words = ByteBuffer.wrap(target);
        int done = 0;
        int at = 0;
        while (at + WINDOW <= target.length && patch.length() + at - done <= limit + WINDOW) {
            int from = index[place(words, at)] - 1;
            if (from < 0) {
                at++;
                continue;
            }
            while (at > done && from > 0 && target[at - 1] == base[from - 1]) {
                at--;
                from--;
            }
            int differs = Arrays.mismatch(target, at, target.length, base, from, base.length);
            int length = differs < 0 ? target.length - at : differs;
            patch.bytes(Arrays.copyOfRange(target, done, at));
            patch.number(length);
            patch.number(from);
            at += length;
            done = at;
        }
        if (done < target.length) {
            patch.bytes(Arrays.copyOfRange(target, done, target.length));
            patch.number(0);
            patch.number(0);
        }
        return patch.length() <= limit ? Optional.of(patch.toBytes()) : Optional.empty();
    }

    /** @throws MalformedException when the patch is not one of this base, or makes more bytes than the limit */
    static byte[] apply(byte[] patch, byte[] base, int limit) {
        Payload.Reader steps = new Payload.Reader(ByteBuffer.wrap(patch));
        ByteArrayOutputStream target = new ByteArrayOutputStream(base.length + patch.length);
        while (steps.hasMore()) {
            target.writeBytes(steps.bytes());
            int length = steps.small();
            int from = steps.small();
            if (length > base.length - from || length > limit - target.size()) {
                throw new MalformedException("a patch reaches beyond its checkpoint or its room");
            }
            target.write(base, from, length);
        }
        return target.toByteArray();
    }
}
