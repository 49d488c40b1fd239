package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import io.quorumfence.wire.Transfer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Takes one storage from format 1 to format 2 beside running agents, to which it is a short outage.
 *
 * <p>The new blocks lie behind the old ones, which are never changed. The header first says "migrating". An agent
 * counts a write only if it reads the old header afterwards, so the copy that begins then holds every write that
 * counted. The header says "ready" last. An interrupted run is simply repeated. Blocks with the storage.
 */
final class StorageMigration {
    /** Each agent has one operation under way at most when the header changes. */
    private static final int READS_MAX = 8;

    private final CellConfig cell;
    private final MacKeys keys;
    private final StorageLink link;
    private final HeaderCodec headers;

    /** Both copies of the header as this run last saw them: it writes nothing under others. */
    private ByteBuffer pair;

    StorageMigration(CellConfig cell, MacKeys keys, StorageLink link, ByteBuffer headerPair) {
        this.cell = cell;
        this.keys = keys;
        this.link = link;
        headers = new HeaderCodec(keys);
        pair = headerPair;
    }

    /**
     * @param found the storage's header: format 1, or that of an interrupted run
     * @param target the new layout, behind the old one
     */
    void run(StorageHeader found, Layout target, WorkerOpening.Pause pause)
            throws StorageInitException, WorkerGoneException, InterruptedException {
        StorageHeader old = found.beforeMigration();
        StorageHeader begun = old.migratingTo(target, UUID.randomUUID().getLeastSignificantBits());
        StorageBlocks to = new StorageBlocks(keys, old.with(target));
        if (found.migration().isPresent()) {
            writeHeader(begun);
        }
        // A write of an interrupted run must not land on what this one writes.
        pause.await(cell.flight());
        // Before agents are shut out, since this takes longest, and fails if the storage is too small.
        BulkWriter empty = new BulkWriter(link, Optional.of(pair));
        InitContent.ofNewCell(cell, old.firstNumber()).blocks(to, empty);
        finish(empty);
        writeHeader(begun);
        copy(new StorageBlocks(keys, old), to);
        writeHeader(old.with(target));
    }

    private void copy(StorageBlocks from, StorageBlocks to) throws StorageInitException, WorkerGoneException {
        Layout layout = from.layout();
        BulkWriter writes = new BulkWriter(link, Optional.of(pair));
        Transfer transfer = new Transfer(from, to, writes);
        try {
            transfer.beats(settled(layout.beats(layout.capacity())));
            for (int host = 0; host < layout.capacity(); host++) {
                transfer.mailRow(host, settled(layout.mailRow(host, layout.capacity())));
            }
            for (int host = 0; host < layout.capacity(); host++) {
                transfer.ballot(host, settled(layout.ballot(host)));
            }
        } catch (IllegalArgumentException e) {
            throw new StorageInitException(e.getMessage() + "; see 'qf-agent record verify'");
        }
        finish(writes);
    }

    /** Two equal reads, so that no copy looks torn only because a last write was passing. */
    private ByteBuffer settled(Layout.Range range) throws StorageInitException, WorkerGoneException {
        ByteBuffer before = done(WorkerOp.read(range)).reads().get(0);
        for (int reads = 1; reads < READS_MAX; reads++) {
            ByteBuffer now = done(WorkerOp.read(range)).reads().get(0);
            if (now.equals(before)) {
                return now;
            }
            before = now;
        }
        throw new StorageInitException("its format 1 blocks are still being written");
    }

    /** One copy after the other, and last the one that speaks now: a torn write then leaves a header. */
    void writeHeader(StorageHeader header) throws StorageInitException, WorkerGoneException {
        int first = headers.openCopy(pair, 1).equals(headers.open(pair)) ? 0 : 1;
        for (int copy : new int[] {first, 1 - first}) {
            BlockWrite write = headers.seal(header).get(copy);
            ByteBuffer next = ByteBuffer.wrap(pair.array().clone()).put((int) write.offset(), write.bytes());
            if (!next.equals(pair)) {
                done(new WorkerOp(Optional.of(pair), List.of(write), List.of(), List.of()));
                pair = next;
            }
        }
    }

    private WorkerReply done(WorkerOp op) throws StorageInitException, WorkerGoneException {
        WorkerReply reply = link.run(op);
        if (!reply.ok()) {
            throw new StorageInitException(reply.text());
        }
        return reply;
    }

    private static void finish(BulkWriter writes) throws StorageInitException {
        Optional<String> failure = writes.finish();
        if (failure.isPresent()) {
            throw new StorageInitException(failure.get());
        }
    }
}
