package io.quorumfence.agent.storage;

import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Layout;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One operation of a worker, in the order of its components; the first failure ends it. An operation above the worker's
 * limit is carried out in parts, each of them after the one before.
 *
 * @param header when present, nothing is done unless both copies of the storage's header hold these bytes
 * @param writes one after the other
 * @param reads at the same time
 * @param lastReads at the same time, once {@code reads} have ended
 */
record WorkerOp(
        Optional<ByteBuffer> header, List<BlockWrite> writes, List<Layout.Range> reads, List<Layout.Range> lastReads) {
    /** The longest read that NFS and FUSE send as one request. */
    static final int READ_BYTES = 1024 * 1024;

    /** Bytes written and read by one request; the worker's own limit is twice that. */
    static final int PART_BYTES = 8 * 1024 * 1024;

    private static final int MAGIC = 0x514C4651;
    private static final byte WRITE = 1;
    private static final byte READ = 2;
    private static final byte READ_BESIDE = 4;
    private static final byte EXPECT = 5;

    WorkerOp {
        writes = List.copyOf(writes);
        reads = List.copyOf(reads);
        lastReads = List.copyOf(lastReads);
    }

    WorkerOp(List<BlockWrite> writes, List<Layout.Range> reads) {
        this(Optional.empty(), writes, reads, List.of());
    }

    /** The step number of the first write. */
    int firstWrite() {
        return header.isPresent() ? 1 : 0;
    }

    /** The ranges in the order of the answer. */
    List<Layout.Range> allReads() {
        return Stream.concat(reads.stream(), lastReads.stream()).toList();
    }

    static WorkerOp read(Layout.Range... ranges) {
        return new WorkerOp(List.of(), List.of(ranges));
    }

    private record Step(byte kind, long offset, int length, byte[] data) {}

    /** The requests for the worker, in order; more than one only for an operation above {@link #PART_BYTES}. */
    List<byte[]> requests(long opId) {
        List<byte[]> requests = new ArrayList<>();
        List<Step> part = new ArrayList<>();
        int bytes = 0;
        for (Step step : steps()) {
            if (bytes + step.length > PART_BYTES && !part.isEmpty()) {
                requests.add(encode(opId, part));
                part.clear();
                bytes = 0;
            }
            part.add(step);
            bytes += step.length;
        }
        requests.add(encode(opId, part));
        return requests;
    }

    private List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        header.ifPresent(pair -> steps.add(new Step(EXPECT, 0, Layout.PAIR, pair.array())));
        writes.forEach(write -> steps.add(new Step(WRITE, write.offset(), write.bytes().length, write.bytes())));
        steps.addAll(together(reads));
        steps.addAll(together(lastReads));
        return steps;
    }

    private static List<Step> together(List<Layout.Range> ranges) {
        List<Step> steps = new ArrayList<>();
        for (Layout.Range range : ranges) {
            for (long offset = range.offset(); offset < range.end(); offset += READ_BYTES) {
                int length = (int) Math.min(READ_BYTES, range.end() - offset);
                steps.add(new Step(steps.isEmpty() ? READ : READ_BESIDE, offset, length, new byte[0]));
            }
        }
        return steps;
    }

    private static byte[] encode(long opId, List<Step> steps) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(littleEndian(16)
                .putInt(MAGIC)
                .putLong(opId)
                .putInt(steps.size())
                .array());
        for (Step step : steps) {
            out.writeBytes(littleEndian(13)
                    .put(step.kind)
                    .putLong(step.offset)
                    .putInt(step.length)
                    .array());
            out.writeBytes(step.data);
        }
        return out.toByteArray();
    }

    private static ByteBuffer littleEndian(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Where it puts what it reads. */
    Room room() {
        return new Room(allReads());
    }

    /** One buffer per range, filled in their order. Nothing is held twice: ballots may take much of the heap. */
    static final class Room {
        private final List<ByteBuffer> places = new ArrayList<>();
        private int next;

        private Room(List<Layout.Range> ranges) {
            ranges.forEach(range -> places.add(ByteBuffer.allocate(range.length())));
        }

        void fill(DataInputStream in, int length) throws IOException {
            while (next < places.size() && !places.get(next).hasRemaining()) {
                next++;
            }
            if (length < 0 || next == places.size() || length > places.get(next).remaining()) {
                throw new IOException("an answer with " + length + " unexpected bytes");
            }
            ByteBuffer place = places.get(next);
            in.readFully(place.array(), place.position(), length);
            place.position(place.position() + length);
        }

        List<ByteBuffer> filled() throws IOException {
            for (ByteBuffer place : places) {
                if (place.hasRemaining()) {
                    throw new IOException("an answer that lacks " + place.remaining() + " bytes");
                }
                place.flip();
            }
            return places;
        }
    }
}
