package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Beat;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A storage that a running cell adds (rule 22). It is formatted while the cell still works, and becomes ready only
 * with the closed record and the last beats on it. Every attempt has its own init epoch, so a late write of another
 * attempt is invalid here. Blocks with the storage.
 */
final class AddedStorage {
    // Places in a block's frame, which can be read without its init epoch.
    private static final int NAMES_AT = 8;
    private static final int NAMES_BYTES = 16;
    private static final int EPOCH_AT = 24;
    private static final int SEQUENCE_AT = 40;

    private final CellConfig cell;
    private final StorageSpec storage;
    private final MacKeys keys;
    private final StorageLink link;
    private final HeaderCodec headers;
    /** Both copies of the header as this run last saw them: it writes nothing under others. */
    private ByteBuffer pair = ByteBuffer.allocate(Layout.PAIR);

    AddedStorage(CellConfig cell, StorageSpec storage, MacKeys keys, StorageLink link) {
        this.cell = cell;
        this.storage = storage;
        this.keys = keys;
        this.link = link;
        headers = new HeaderCodec(keys);
    }

    /**
     * Formats it, unless it is ready, and returns its init epoch.
     *
     * @param like the header of a storage that the cell uses, with the layout for this one
     * @param begun whether the record names this storage already
     */
    long prepare(StorageHeader like, boolean begun, long nowMs, WorkerOpening.Pause pause)
            throws StorageInitException, WorkerGoneException, InterruptedException {
        StorageFile file = new StorageFile(storage);
        HeaderRead found =
                StorageSurvey.of(link, storage, keys, cell.hosts(), file.size()).header();
        if (!(found instanceof HeaderRead.Blank) && file.size() >= Layout.PAIR) {
            pair = read(Layout.header());
        }
        List<StorageHeader> earlier = Stream.of(headers.openCopy(pair, 0), headers.openCopy(pair, 1))
                .flatMap(copy -> copy instanceof HeaderRead.Found one ? Stream.of(one.header()) : Stream.empty())
                .filter(header -> header.cell().equals(cell.cell())
                        && header.storage().equals(storage.id())
                        && header.cellEpoch() == like.cellEpoch())
                .toList();
        boolean ready = found instanceof HeaderRead.Found one && one.header().ready();
        if (!(found instanceof HeaderRead.Blank) && (earlier.isEmpty() || (ready && !begun))) {
            throw problem(holds(found) + "; a new storage must be empty, so erase it or name another place");
        }
        if (ready) {
            return earlier.get(0).initEpoch();
        }
        long epoch = earlier.stream()
                .mapToLong(header -> header.initEpoch() + 1)
                .reduce(Math.max(nowMs, like.cellEpoch()), Math::max);
        StorageHeader header = new StorageHeader(
                cell.cell(),
                storage.id(),
                epoch,
                like.cellEpoch(),
                like.layout(),
                Instant.ofEpochMilli(nowMs),
                like.firstNumber(),
                false);
        file.requireRoom(header.layout(), link);
        file.lengthen(header.layout().size());
        format(header, !earlier.isEmpty(), pause);
        return epoch;
    }

    private void format(StorageHeader header, boolean again, WorkerOpening.Pause pause)
            throws StorageInitException, WorkerGoneException, InterruptedException {
        requireUnused(header);
        writeHeader(header);
        if (again) {
            pause.await(cell.flight());
        }
        // Another command may have finished while that write hung. A write that an agent counted is visible by now.
        requireUnused(header);
        write(header, InitContent.ofNewCell(cell, header.firstNumber()), List.of(new Span(0, Long.MAX_VALUE)));
    }

    private static String holds(HeaderRead found) {
        return found instanceof HeaderRead.Found one
                ? "holds storage " + one.header().storage() + " of cell "
                        + one.header().cell()
                : WorkerHeaders.whyNone(found);
    }

    /** Formatting gives every block the write sequence 1, and only an agent writes a higher one. */
    private void requireUnused(StorageHeader header) throws StorageInitException, WorkerGoneException {
        ByteBuffer names = ByteBuffer.wrap(headers.seal(header).get(0).bytes(), NAMES_AT, NAMES_BYTES);
        int hosts = cell.members().size();
        for (Layout.Range range :
                List.of(header.layout().beats(hosts), header.layout().ballots(hosts))) {
            ByteBuffer blocks = read(range).order(ByteOrder.LITTLE_ENDIAN);
            for (int at = 0; at < range.length(); at += Layout.BLOCK) {
                if (blocks.slice(at + NAMES_AT, NAMES_BYTES).equals(names)
                        && blocks.getLong(at + EPOCH_AT) >= header.cellEpoch()
                        && blocks.getLong(at + SEQUENCE_AT) > 1) {
                    throw problem("agents have used it, but its header is not ready; see qf-agent record repair");
                }
            }
        }
    }

    /** Whether it is ready. Fails unless it is still as {@link #prepare} left it under this init epoch. */
    boolean isReady(long epoch) throws StorageInitException, WorkerGoneException {
        pair = read(Layout.header());
        if (headers.open(pair) instanceof HeaderRead.Found found
                && found.header().initEpoch() == epoch) {
            return found.header().ready();
        }
        throw problem("another command has formatted it meanwhile; repeat this one");
    }

    /** Adds the last beats and the closed record, and makes it ready. Call it after {@link #isReady} said no. */
    void fill(CellRecord closed, Map<Integer, Beat> beats, Map<Beat, BeatMarks> marks)
            throws StorageInitException, WorkerGoneException {
        StorageHeader header = ((HeaderRead.Found) headers.open(pair)).header();
        Layout layout = header.layout();
        List<Layout.Range> ranges = new ArrayList<>(List.of(layout.beats(layout.capacity()), layout.ballot(0)));
        for (int copy = 0; copy < Layout.COPIES && layout.format() > 1; copy++) {
            ranges.add(layout.checkpoint(0, copy));
        }
        CellRecord first = InitContent.ofNewCell(cell, header.firstNumber()).first();
        write(
                header,
                new InitContent(first, beats, marks, Map.of(0, BallotBlock.of(closed)), Map.of()),
                ranges.stream()
                        .map(range -> new Span(range.offset(), range.end()))
                        .toList());
        writeHeader(header.at(true));
    }

    private record Span(long from, long to) {}

    private void write(StorageHeader header, InitContent content, List<Span> spans) throws StorageInitException {
        BulkWriter writer = new BulkWriter(link, Optional.of(pair));
        content.blocks(new StorageBlocks(keys, header), block -> {
            if (spans.stream().anyMatch(span -> span.from <= block.offset() && block.offset() < span.to)) {
                writer.accept(block);
            }
        });
        Optional<String> failure = writer.finish();
        if (failure.isPresent()) {
            throw problem(failure.get());
        }
    }

    private void writeHeader(StorageHeader header) throws StorageInitException, WorkerGoneException {
        List<BlockWrite> copies = headers.seal(header);
        done(new WorkerOp(Optional.of(pair), copies, List.of(), List.of()));
        pair = ByteBuffer.allocate(Layout.PAIR);
        copies.forEach(copy -> pair.put((int) copy.offset(), copy.bytes()));
    }

    private ByteBuffer read(Layout.Range range) throws StorageInitException, WorkerGoneException {
        return done(WorkerOp.read(range)).reads().get(0);
    }

    private WorkerReply done(WorkerOp op) throws StorageInitException, WorkerGoneException {
        WorkerReply reply = link.run(op);
        if (!reply.ok()) {
            throw problem(reply.text());
        }
        return reply;
    }

    private StorageInitException problem(String what) {
        return new StorageInitException("storage " + storage.id() + ": " + storage.path() + ": " + what);
    }
}
