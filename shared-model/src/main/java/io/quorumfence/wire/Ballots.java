package io.quorumfence.wire;

import io.quorumfence.model.Slot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Reads and packs the ballot blocks of one storage in either format, fetching the checkpoints that they need.
 *
 * <p>A copy of a block and the checkpoint slot of the same number are written in turn and fail together: a copy whose
 * checkpoint is nowhere counts as torn, and the block's other copy is used. Confined to one thread.
 */
public final class Ballots {
    private final StorageBlocks blocks;
    private final Layout layout;
    private final Checkpoints checkpoints;
    private final BallotPacker packer;
    private final SharedPermits permits = new SharedPermits();
    /** By host: most blocks are the same from one read to the next. */
    private final Map<Integer, Decoded> decoded = new HashMap<>();

    private record Decoded(BallotPatch patch, BallotBlock block) {}

    /** Reads from the storage; blocks with it. */
    public interface Source<E extends Exception> {
        /** Empty when the storage answers with an error. */
        Optional<ByteBuffer> read(Layout.Range range) throws E;
    }

    /**
     * A copy that can be read without the other copy's checkpoint slot.
     *
     * @param checkpoint what it needs and its slot holds; empty when it needs none
     */
    public record Whole(long writeSequence, Optional<Checkpoint.Id> checkpoint) {}

    public Ballots(StorageBlocks blocks) {
        this.blocks = blocks;
        layout = blocks.layout();
        checkpoints = new Checkpoints(layout);
        packer = new BallotPacker(blocks, checkpoints);
    }

    /** @throws CeilingException when the two records are larger than {@link Layout#ballotRoom} */
    public PackedBallot pack(BallotBlock block) {
        return packer.pack(block);
    }

    /** Every block of a range that begins with host 0, as it was written. */
    public <E extends Exception> List<Entry<BallotBlock>> openAll(ByteBuffer range, Source<E> source) throws E {
        List<Entry<BallotBlock>> entries = new ArrayList<>();
        for (int host = 0; host < range.remaining() / layout.ballotPair(); host++) {
            entries.add(open(host, pairOf(host, range), source));
        }
        return entries;
    }

    /**
     * The same for a register. A vote for a version that is already decided means nothing to it. So another host's
     * outdated block that needs a checkpoint is given as one that knows the newest record here and has no vote.
     */
    public <E extends Exception> List<Entry<BallotBlock>> openCurrent(ByteBuffer range, int self, Source<E> source)
            throws E {
        if (layout.format() == 1) {
            return openAll(range, source);
        }
        List<Entry<BallotPatch>> patches = IntStream.range(0, range.remaining() / layout.ballotPair())
                .mapToObj(host -> blocks.openPatch(host, pairOf(host, range)))
                .toList();
        List<Integer> newestFirst = IntStream.range(0, patches.size())
                .boxed()
                .sorted(Comparator.comparingLong(host -> -versionOf(patches.get(host))))
                .toList();
        Map<Integer, Entry<BallotBlock>> entries = new TreeMap<>();
        Optional<CellRecord> newest = Optional.empty();
        for (int host : newestFirst) {
            Entry<BallotPatch> patch = patches.get(host);
            boolean outdated =
                    newest.isPresent() && versionOf(patch) < newest.get().version();
            if (host != self && outdated && needsCheckpoint(patch)) {
                decoded.remove(host);
                entries.put(host, new Entry<>(Slot.of(BallotBlock.of(newest.get())), patch.copies(), ""));
            } else {
                Entry<BallotBlock> entry = resolve(host, pairOf(host, range), patch, source);
                entries.put(host, entry);
                newest = newest.or(() -> entry.slot().value().map(BallotBlock::decided));
            }
        }
        return List.copyOf(entries.values());
    }

    /** One host's block, as it was written. */
    public <E extends Exception> Entry<BallotBlock> open(int host, ByteBuffer pair, Source<E> source) throws E {
        return layout.format() == 1
                ? blocks.openBallot(host, pair)
                : resolve(host, pair, blocks.openPatch(host, pair), source);
    }

    private ByteBuffer pairOf(int host, ByteBuffer range) {
        return range.slice(host * layout.ballotPair(), layout.ballotPair());
    }

    private static long versionOf(Entry<BallotPatch> entry) {
        return entry.slot().value().map(BallotPatch::version).orElse(0L);
    }

    private static boolean needsCheckpoint(Entry<BallotPatch> entry) {
        return entry.slot().value().filter(BallotPatch::needsCheckpoint).isPresent();
    }

    private <E extends Exception> Entry<BallotBlock> resolve(
            int host, ByteBuffer pair, Entry<BallotPatch> entry, Source<E> source) throws E {
        if (entry.slot().value().isEmpty()) {
            return new Entry<>(new Slot<>(Optional.empty(), entry.slot().unknown()), entry.copies(), entry.detail());
        }
        try {
            Optional<BallotBlock> block = decode(host, entry.slot().value().get(), source);
            if (block.isEmpty()) {
                block = sibling(host, pair, entry.slot().value().get(), source);
            }
            return block.map(found -> new Entry<>(Slot.of(found), entry.copies(), ""))
                    .orElseGet(() -> entry.unknown("needs a checkpoint that is torn or was replaced meanwhile"));
        } catch (Checkpoints.Unreadable e) {
            return entry.unknown("needs a checkpoint that cannot be read");
        } catch (MalformedException | IllegalArgumentException e) {
            return entry.unknown("cannot be understood: " + e.getMessage());
        }
    }

    private <E extends Exception> Optional<BallotBlock> sibling(
            int host, ByteBuffer pair, BallotPatch torn, Source<E> source) throws E, Checkpoints.Unreadable {
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            Optional<BallotPatch> patch =
                    blocks.openPatch(host, copy, pair).slot().value();
            // The checkpoint is also gone when the writer has moved on since the pair was read. Then the newer copy may
            // have been acknowledged, and its sibling be a late write from long before.
            if (patch.isPresent()
                    && !patch.get().equals(torn)
                    && source.read(layout.ballot(host)).filter(pair::equals).isPresent()) {
                return decode(host, patch.get(), source);
            }
        }
        return Optional.empty();
    }

    /** Empty when the checkpoint is nowhere. */
    private <E extends Exception> Optional<BallotBlock> decode(int host, BallotPatch patch, Source<E> source)
            throws E, Checkpoints.Unreadable {
        Decoded before = decoded.get(host);
        if (before != null && before.patch.equals(patch)) {
            return Optional.of(before.block);
        }
        Optional<Checkpoint> base = checkpoints.find(patch.base(), host, source);
        if (base.isEmpty()) {
            return Optional.empty();
        }
        BallotBlock block = blocks.ballotOf(patch, base.get(), permits);
        packer.saw(patch.version(), base.get());
        decoded.put(host, new Decoded(patch, block));
        return Optional.of(block);
    }

    /** Whether a copy of the pair names a checkpoint. */
    public boolean usesCheckpoint(int host, ByteBuffer pair) {
        return layout.format() > 1
                && IntStream.range(0, Layout.COPIES)
                        .anyMatch(copy -> needsCheckpoint(blocks.openPatch(host, copy, pair)));
    }

    /** Reads a host's format 2 copies and slots past the cache; nothing when the storage answers with an error. */
    public <E extends Exception> Optional<List<Optional<Whole>>> inspect(int host, Source<E> source) throws E {
        try {
            ByteBuffer pair = source.read(layout.ballot(host)).orElseThrow(Checkpoints.Unreadable::new);
            return Optional.of(List.of(whole(host, 0, pair, source), whole(host, 1, pair, source)));
        } catch (Checkpoints.Unreadable e) {
            return Optional.empty();
        }
    }

    private <E extends Exception> Optional<Whole> whole(int host, int copy, ByteBuffer pair, Source<E> source)
            throws E, Checkpoints.Unreadable {
        Entry<BallotPatch> entry = blocks.openPatch(host, copy, pair);
        Optional<Checkpoint.Id> base =
                entry.slot().value().filter(BallotPatch::needsCheckpoint).map(BallotPatch::base);
        if (base.isPresent() && checkpoints.read(base.get(), host, copy, source).isEmpty()) {
            return Optional.empty();
        }
        return entry.newest().map(stamp -> new Whole(stamp.writeSequence(), base));
    }
}
