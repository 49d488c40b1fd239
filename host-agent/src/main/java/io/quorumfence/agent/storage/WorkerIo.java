package io.quorumfence.agent.storage;

import io.quorumfence.model.IoResult;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Layout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes own entries and reads, in one strict order, on a storage that is checked each time. Confined to the worker.
 */
final class WorkerIo {
    /** Up to so many bytes between the header and the wanted beats are read along, which saves a request. */
    private static final int GAP_MAX = 128 * 1024;

    /** As the beats to read: none. */
    static final Layout.Range NO_BEATS = new Layout.Range(Layout.PAIR, 0);

    private final StorageLink process;
    private final WorkerHeaders headers;
    /** Both copies of the header as they were last found fit. */
    private final ByteBuffer fitHeader;

    WorkerIo(StorageLink process, WorkerHeaders headers) {
        this.process = process;
        this.headers = headers;
        fitHeader = headers.sealed();
    }

    /**
     * A sealed block of an own entry on its way into one of its copies.
     *
     * @param checkpoint written just before it, as a part of the same copy
     */
    record OwnWrite(OwnSlot slot, int copy, BlockWrite block, Optional<BlockWrite> checkpoint) {
        OwnWrite(OwnSlot slot, int copy, BlockWrite block) {
            this(slot, copy, block, Optional.empty());
        }

        List<BlockWrite> steps() {
            return checkpoint.map(first -> List.of(first, block)).orElseGet(() -> List.of(block));
        }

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
        static Done failed(WorkerReply reply, String why) {
            return new Done(IoResult.failure(reply.startNs(), reply.endNs(), why), List.of(), ByteBuffer.allocate(0));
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

    /** For what proves itself, or is only looked at: the header is not checked. */
    Optional<ByteBuffer> read(Layout.Range range) throws WorkerGoneException {
        return process.read(range);
    }

    /**
     * Checks the header, writes, reads, and ends with a read of the header and of beats.
     *
     * @param beats which to read
     */
    Done perform(List<OwnWrite> writes, List<Layout.Range> reads, Layout.Range beats)
            throws WorkerGoneException, WorkerShutException {
        List<Layout.Range> front = beats.offset() <= Layout.PAIR + GAP_MAX
                ? List.of(new Layout.Range(0, (int) beats.end()))
                : List.of(Layout.header(), beats);
        if (writes.isEmpty()) {
            return verified(process.run(new WorkerOp(Optional.empty(), List.of(), reads, front)), reads.size(), beats);
        }
        WorkerReply reply = write(writes, reads, front);
        if (reply.error() == WorkerReply.DIFFERS && reply.failedStep() == 0) {
            // Nothing was written. Other bytes may still be a fit header, as after a change of the MAC key.
            Done before = perform(List.of(), List.of(), NO_BEATS);
            if (!before.io().ok()) {
                return before;
            }
            reply = write(writes, reads, front);
        }
        Done done = verified(reply, reads.size(), beats);
        if (done.io().ok()) {
            writes.get(0).slot().acknowledge(writes.get(0).block().stamp());
        }
        return done;
    }

    private WorkerReply write(List<OwnWrite> writes, List<Layout.Range> reads, List<Layout.Range> front)
            throws WorkerGoneException {
        List<BlockWrite> blocks =
                writes.stream().flatMap(write -> write.steps().stream()).toList();
        WorkerOp op = readsBack(writes.get(0).block(), reads)
                ? new WorkerOp(
                        Optional.of(fitHeader),
                        blocks,
                        Stream.concat(reads.stream(), front.stream()).toList(),
                        List.of())
                : new WorkerOp(Optional.of(fitHeader), blocks, reads, front);
        writes.forEach(write -> write.slot().tried(write.copy(), write.block().stamp()));
        WorkerReply reply = process.run(op);
        int failed = reply.ok() ? blocks.size() : reply.failedStep() - op.firstWrite();
        int end = 0;
        for (OwnWrite write : writes) {
            int begin = end;
            end += write.steps().size();
            if (end <= failed) {
                write.slot().landed(write.copy(), write.block().stamp());
            } else if (begin > failed && reply.failedStep() != WorkerReply.STEP_UNKNOWN) {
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
                && reads.get(0).length() <= WorkerOp.READ_BYTES
                && reads.get(0).offset() <= written.offset()
                && written.offset() < reads.get(0).end();
    }

    /** Judges the header that follows the first {@code last} reads. */
    private Done verified(WorkerReply reply, int last, Layout.Range beats) throws WorkerShutException {
        if (!reply.ok()) {
            return Done.failed(reply, reply.text());
        }
        ByteBuffer front = reply.reads().get(last);
        ByteBuffer header = front.slice(0, Layout.PAIR);
        Optional<String> unfit = header.equals(fitHeader) ? Optional.empty() : headers.whyUnfit(header);
        if (unfit.isPresent()) {
            return Done.failed(reply, unfit.get());
        }
        fitHeader.put(0, front, 0, Layout.PAIR);
        ByteBuffer rest = reply.reads().get(reply.reads().size() - 1);
        return new Done(
                IoResult.success(reply.startNs(), reply.endNs()),
                reply.reads().subList(0, last),
                rest.slice(rest.limit() - beats.length(), beats.length()));
    }
}
