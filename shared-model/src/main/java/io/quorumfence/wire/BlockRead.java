package io.quorumfence.wire;

import java.nio.ByteBuffer;

/** One copy of a storage's block after its checks, so that readers use no torn or foreign bytes as a beat or vote. */
sealed interface BlockRead {

    /**
     * Every check passed.
     *
     * @param payload empty for a block that was formatted and never written
     */
    record Valid(int format, Entry.Stamp stamp, ByteBuffer payload) implements BlockRead {
        long writeSequence() {
            return stamp.writeSequence();
        }

        byte[] bytes() {
            byte[] bytes = new byte[payload.remaining()];
            payload.get(payload.position(), bytes);
            return bytes;
        }

        boolean isEmpty() {
            return !payload.hasRemaining();
        }
    }

    /** Written by an agent of another format; nothing but that is known about it. */
    record OtherFormat(int format) implements BlockRead {
        String detail() {
            return "has format " + format + ", and this agent reads format " + BlockFrame.FORMAT;
        }
    }

    /** Torn, corrupt, foreign or misplaced. */
    record Invalid(String detail) implements BlockRead {
        static final Invalid BLANK = new Invalid("was never written");

        static final Invalid ALIEN = new Invalid("is not a Quorumfence block");

        boolean isBlank() {
            return equals(BLANK);
        }

        boolean isAlien() {
            return equals(ALIEN);
        }
    }
}
