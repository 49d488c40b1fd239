package io.quorumfence.agent.storage;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The outcome of one {@link WorkerOp} on a quorum storage, from {@code qf-lane} or from the link to etcd.
 *
 * @param error 0, an errno, or from 1000 a code of the worker's own
 * @param failedStep which step ended the operation; meaningless without an error
 * @param startNs CLOCK_MONOTONIC_RAW before the first step
 * @param endNs CLOCK_MONOTONIC_RAW after the last
 * @param reads one buffer per read of the operation; empty after an error, and in what {@link #from} returns
 * @param text one line for people
 */
record WorkerReply(
        long opId, int error, int failedStep, long startNs, long endNs, List<ByteBuffer> reads, String text) {
    /** The storage's header is not the one that the operation expected. */
    static final int DIFFERS = 1004;
    /** As the failed step: any of the writes may have landed, or may land. */
    static final int STEP_UNKNOWN = -1;

    private static final int MAGIC = 0x524C4651;

    boolean ok() {
        return error == 0;
    }

    /**
     * Waits for the next answer; an {@link IOException} when the stream ends or is none of ours.
     *
     * @param room receives the bytes that were read. The returned reply has no reads, because an operation may take
     *     several answers; the caller gets them from the room after the last
     */
    static WorkerReply from(DataInputStream in, WorkerOp.Room room) throws IOException {
        ByteBuffer head = take(in, 40);
        if (head.getInt() != MAGIC) {
            throw new IOException("an answer that does not start with QFLR");
        }
        long opId = head.getLong();
        int error = head.getInt();
        int failedStep = head.getInt();
        long startNs = head.getLong();
        long endNs = head.getLong();
        int count = head.getInt();
        for (int i = 0; i < count; i++) {
            room.fill(in, take(in, 4).getInt());
        }
        ByteBuffer text = take(in, take(in, 2).getShort() & 0xffff);
        return new WorkerReply(
                opId,
                error,
                failedStep,
                startNs,
                endNs,
                List.of(),
                StandardCharsets.UTF_8.decode(text).toString());
    }

    private static ByteBuffer take(DataInputStream in, int length) throws IOException {
        if (length < 0 || length > WorkerOp.PART_BYTES) {
            throw new IOException("an answer with a part of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
