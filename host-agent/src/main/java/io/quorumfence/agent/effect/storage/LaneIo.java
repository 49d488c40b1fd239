package io.quorumfence.agent.effect.storage;

import io.quorumfence.model.IoResult;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Layout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Writes own entries and reads, in one strict order, on a storage that is checked each time. Confined to the lane. */
final class LaneIo {
    private final StorageLink process;
    private final LaneHeaders headers;
    /** Both copies of the header as they were last found fit. */
    private final ByteBuffer fitHeader;

    LaneIo(StorageLink process, LaneHeaders headers) {
        this.process = process;
        this.headers = headers;
        fitHeader = headers.sealed();
    }

    /** A sealed block of an own entry on its way into one of its copies. */
    record OwnWrite(OwnSlot slot, int copy, BlockWrite block) {
        long number() {
            return block.stamp().writeSequence();
        }
    }

    /** Seals one copy under one number. */
    interface Seal {
        BlockWrite seal(int copy, long number);
    }

    /** How a sequence of writes and reads ended; no reads and no beats unless it went well. */
    record Done(IoResult io, List<ByteBuffer> reads, ByteBuffer beats) {
        static Done failed(LaneReply reply, String why) {
            return new Done(IoResult.failure(reply.startNs(), reply.endNs(), why), List.of(), ByteBuffer.allocate(0));
        }

        ByteBuffer beat(int host) {
            return beats.slice(host * Layout.PAIR, Layout.PAIR);
        }
    }

    /** One write, into the copy whose loss costs nothing. */
    static List<OwnWrite> alternating(OwnSlot slot, Seal seal) {
        int copy = slot.nextCopy();
        return List.of(new OwnWrite(slot, copy, seal.seal(copy, slot.takeNumber())));
    }

    /** The same write into both copies, one after the other: acknowledged means that two copies hold it. */
    static List<OwnWrite> both(OwnSlot slot, Seal seal) {
        long number = slot.takeNumber();
        int first = slot.nextCopy();
        int second = Layout.COPIES - 1 - first;
        return List.of(
                new OwnWrite(slot, first, seal.seal(first, number)),
                new OwnWrite(slot, second, seal.seal(second, number)));
    }

    /**
     * Checks the header, writes, reads, and ends with one read of the header and the beats behind it.
     *
     * @param beats how many hosts' beats to read
     */
    Done perform(List<OwnWrite> writes, List<Layout.Range> reads, int beats)
            throws LaneGoneException, LaneShutException {
        Layout.Range front = new Layout.Range(0, (1 + beats) * Layout.PAIR);
        if (writes.isEmpty()) {
            return verified(process.run(new LaneOp(Optional.empty(), List.of(), reads, List.of(front))));
        }
        LaneReply reply = write(writes, reads, front);
        if (reply.error() == LaneReply.DIFFERS && reply.failedStep() == 0) {
            // Nothing was written. Other bytes may still be a fit header, as after a change of the MAC key.
            Done before = perform(List.of(), List.of(), 0);
            if (!before.io().ok()) {
                return before;
            }
            reply = write(writes, reads, front);
        }
        Done done = verified(reply);
        if (done.io().ok()) {
            writes.get(0).slot().acknowledge(writes.get(0).block().stamp());
        }
        return done;
    }

    private LaneReply write(List<OwnWrite> writes, List<Layout.Range> reads, Layout.Range front)
            throws LaneGoneException {
        List<BlockWrite> blocks = writes.stream().map(OwnWrite::block).toList();
        LaneOp op = readsBack(blocks.get(0), reads)
                ? new LaneOp(Optional.of(fitHeader), blocks, List.of(reads.get(0), front), List.of())
                : new LaneOp(Optional.of(fitHeader), blocks, reads, List.of(front));
        writes.forEach(write -> write.slot().tried(write.copy(), write.block().stamp()));
        LaneReply reply = process.run(op);
        int failed = reply.ok() ? writes.size() : reply.failedStep() - op.firstWrite();
        for (int i = 0; i < writes.size(); i++) {
            OwnWrite write = writes.get(i);
            if (i < failed) {
                write.slot().landed(write.copy(), write.block().stamp());
            } else if (i > failed && reply.failedStep() != LaneReply.STEP_UNKNOWN) {
                write.slot().spared(write.copy());
            }
        }
        return reply;
    }

    /**
     * The own beat reveals a rollback, so it is normally read after the data. One request that returns the block just
     * written reveals a rollback since that write by itself, and the beat may be read beside it.
     */
    private static boolean readsBack(BlockWrite written, List<Layout.Range> reads) {
        return reads.size() == 1
                && reads.get(0).length() <= LaneOp.READ_BYTES
                && reads.get(0).offset() <= written.offset()
                && written.offset() < reads.get(0).end();
    }

    /** Judges the header at the start of the last read. */
    private Done verified(LaneReply reply) throws LaneShutException {
        if (!reply.ok()) {
            return Done.failed(reply, reply.text());
        }
        int last = reply.reads().size() - 1;
        ByteBuffer front = reply.reads().get(last);
        Optional<String> unfit = headers.whyUnfit(front.slice(0, Layout.PAIR));
        if (unfit.isPresent()) {
            return Done.failed(reply, unfit.get());
        }
        fitHeader.put(0, front, 0, Layout.PAIR);
        return new Done(
                IoResult.success(reply.startNs(), reply.endNs()),
                reply.reads().subList(0, last),
                front.slice(Layout.PAIR, front.limit() - Layout.PAIR));
    }
}
