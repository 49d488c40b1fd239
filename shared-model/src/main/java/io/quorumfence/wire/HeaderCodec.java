package io.quorumfence.wire;

import io.quorumfence.model.CellId;
import io.quorumfence.model.StorageId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Writes and reads the header by which an agent recognizes a quorum storage as its own. Confined to one thread. */
public final class HeaderCodec {
    private final BlockFrame frame;

    public HeaderCodec(MacKeys keys) {
        frame = new BlockFrame(keys);
    }

    /** Both copies, one write each. */
    public List<BlockWrite> seal(StorageHeader header) {
        Payload.Writer to = new Payload.Writer();
        to.text(header.cell().value());
        to.text(header.storage().value());
        to.number(header.initEpoch());
        to.number(header.cellEpoch());
        to.number(header.layout().capacity());
        to.number(header.layout().ballotBlock());
        to.number(header.created().toEpochMilli());
        to.number(header.firstNumber());
        to.flag(header.ready());
        if (header.layout().format() > 1) {
            to.number(header.layout().beatBlock());
            to.number(header.layout().checkpoint());
            to.number(header.layout().origin());
            to.flag(header.migration().isPresent());
            header.migration().ifPresent(migration -> {
                to.number(migration.from().capacity());
                to.number(migration.from().ballotBlock());
                to.number(migration.attempt());
            });
        }
        byte[] payload = to.toBytes();
        return List.of(seal(header, 0, payload), seal(header, 1, payload));
    }

    private BlockWrite seal(StorageHeader header, int copy, byte[] payload) {
        return frame.seal(BlockKind.HEADER, BlockFrame.Place.of(header).at(copy), Layout.BLOCK, 1, payload);
    }

    /**
     * Reads the first 8 KiB of a storage. Two valid copies that differ are a header that was being replaced: broken.
     */
    public HeaderRead open(ByteBuffer pair) {
        HeaderRead first = openCopy(pair, 0);
        HeaderRead second = openCopy(pair, 1);
        if (first.equals(second)) {
            return first;
        }
        if (first instanceof HeaderRead.Found a && second instanceof HeaderRead.Found b) {
            // A migration replaces the copies in turn, and has begun until both say that it has ended.
            if (a.header().migration().isPresent() || b.header().migration().isPresent()) {
                return a.header().migration().isPresent() ? a : b;
            }
            return new HeaderRead.Broken("torn header: its two copies differ; storage-init was interrupted");
        }
        return telling(first) >= telling(second) ? first : second;
    }

    /** Which copy speaks for the header when only one can. A newer format outranks a copy it has not replaced yet. */
    private static int telling(HeaderRead read) {
        if (read instanceof HeaderRead.OtherFormat) {
            return 4;
        } else if (read instanceof HeaderRead.Found) {
            return 3;
        } else if (read instanceof HeaderRead.Broken) {
            return 2;
        }
        return read instanceof HeaderRead.Alien ? 1 : 0;
    }

    /** What one copy says by itself. */
    public HeaderRead openCopy(ByteBuffer pair, int copy) {
        ByteBuffer block = pair.slice(copy * Layout.BLOCK, Layout.BLOCK);
        BlockRead read = frame.openHeader(block, copy);
        if (read instanceof BlockRead.OtherFormat other) {
            return new HeaderRead.OtherFormat(other.format());
        }
        if (read instanceof BlockRead.Invalid invalid) {
            return openInvalid(invalid);
        }
        try {
            return new HeaderRead.Found(decode((BlockRead.Valid) read));
        } catch (MalformedException | IllegalArgumentException e) {
            return new HeaderRead.Broken("header cannot be understood: " + e.getMessage());
        }
    }

    private static HeaderRead openInvalid(BlockRead.Invalid invalid) {
        if (invalid.isBlank()) {
            return new HeaderRead.Blank();
        }
        return invalid.isAlien() ? new HeaderRead.Alien() : new HeaderRead.Broken("header " + invalid.detail());
    }

    private static StorageHeader decode(BlockRead.Valid block) {
        Payload.Reader from = new Payload.Reader(block.payload());
        CellId cell = new CellId(from.text());
        StorageId storage = new StorageId(from.text());
        long initEpoch = from.number();
        long cellEpoch = from.number();
        Layout layout = new Layout(from.small(), from.small());
        Instant created = Instant.ofEpochMilli(from.number());
        long firstNumber = from.number();
        boolean ready = from.flag();
        Optional<StorageHeader.Migration> migration = Optional.empty();
        if (block.format() > 1) {
            layout = new Layout(layout.capacity(), layout.ballotBlock(), from.small(), from.small(), from.number());
            if (from.flag()) {
                Layout before = new Layout(from.small(), from.small());
                migration = Optional.of(new StorageHeader.Migration(before, from.number()));
            }
        }
        from.end();
        return new StorageHeader(cell, storage, initEpoch, cellEpoch, layout, created, firstNumber, ready, migration);
    }
}
