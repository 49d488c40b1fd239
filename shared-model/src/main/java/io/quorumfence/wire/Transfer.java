package io.quorumfence.wire;

import io.quorumfence.record.BallotBlock;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Copies the entries of a format 1 storage into its format 2 layout, so that an operator can upgrade the storage
 * without losing the cell record. Every copy keeps its content and its write sequence, and one that is invalid stays
 * so: writers and readers find what they left. Confined to one thread.
 */
public final class Transfer {
    private final StorageBlocks from;
    private final StorageBlocks to;
    private final Ballots packer;
    private final Consumer<BlockWrite> writes;

    /** @param writes takes the new blocks */
    public Transfer(StorageBlocks from, StorageBlocks to, Consumer<BlockWrite> writes) {
        this.from = from;
        this.to = to;
        this.writes = writes;
        packer = new Ballots(to);
    }

    /** The beats of the first hosts, as one range. */
    public void beats(ByteBuffer range) {
        entries(BlockKind.BEAT, range, from.layout()::beat, to.layout()::beat);
    }

    /** What the first hosts wrote to a suspect, as one range. */
    public void mailRow(int suspect, ByteBuffer range) {
        entries(
                BlockKind.MAIL,
                range,
                claimer -> from.layout().mail(suspect, claimer),
                claimer -> to.layout().mail(suspect, claimer));
    }

    private void entries(
            BlockKind kind, ByteBuffer range, IntFunction<Layout.Range> source, IntFunction<Layout.Range> target) {
        for (int host = 0; host < range.remaining() / Layout.PAIR; host++) {
            ByteBuffer pair = range.slice(host * Layout.PAIR, Layout.PAIR);
            for (int copy = 0; copy < Layout.COPIES; copy++) {
                writes.accept(
                        known(from.openCopy(kind, source.apply(host), copy, pair)) instanceof BlockRead.Valid valid
                                ? to.seal(kind, target.apply(host), copy, valid.writeSequence(), valid.bytes())
                                : invalid(target.apply(host), copy));
            }
        }
    }

    /** One host's ballot block, with the checkpoints that it needs now. */
    public void ballot(int host, ByteBuffer pair) {
        List<BlockRead> reads = IntStream.range(0, Layout.COPIES)
                .mapToObj(copy ->
                        known(from.openCopy(BlockKind.BALLOT, from.layout().ballot(host), copy, pair)))
                .toList();
        // Packed once for equal copies: two payloads under one sequence would make the entry unknown.
        Map<ByteBuffer, PackedBallot> packed = new HashMap<>();
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            if (reads.get(copy) instanceof BlockRead.Valid valid) {
                PackedBallot block = packed.computeIfAbsent(valid.payload(), payload -> pack(host, payload));
                Layout.Range slot = to.layout().checkpoint(host, copy);
                block.checkpoint().ifPresent(checkpoint -> writes.accept(checkpoint.into(slot)));
                writes.accept(to.sealBallot(host, copy, valid.writeSequence(), block));
            } else {
                writes.accept(invalid(to.layout().ballot(host), copy));
            }
        }
    }

    private PackedBallot pack(int host, ByteBuffer payload) {
        if (!payload.hasRemaining()) {
            return new PackedBallot(new byte[0], Optional.empty());
        }
        try {
            Payload.Reader reader = new Payload.Reader(payload);
            BallotBlock block = new BallotCodec().read(reader);
            reader.end();
            return packer.pack(block);
        } catch (MalformedException e) {
            throw new IllegalArgumentException("ballot block " + host + " cannot be understood: " + e.getMessage(), e);
        }
    }

    /** Such a copy makes its entry unknown, which an invalid one would not. */
    private static BlockRead known(BlockRead read) {
        if (read instanceof BlockRead.OtherFormat other) {
            throw new IllegalArgumentException("a block " + other.detail());
        }
        return read;
    }

    private static BlockWrite invalid(Layout.Range pair, int copy) {
        int size = pair.length() / Layout.COPIES;
        return new BlockWrite(pair.offset() + (long) copy * size, new byte[size], Entry.Stamp.NONE);
    }
}
