package io.quorumfence.wire;

import io.quorumfence.model.CellId;
import io.quorumfence.model.StorageId;
import java.time.Instant;
import java.util.Optional;

/**
 * The first entry of every quorum storage. An agent checks it before it uses the storage, so that it never votes on a
 * wrong or half-formatted one. Immutable; any thread.
 *
 * @param initEpoch differs after every {@code storage-init}; every block carries it, so older ones are invalid (rule
 *     19)
 * @param cellEpoch the init epoch of the storages with which the cell began; the same on all of them, and kept by those
 *     that come later. Whoever wrote here under an earlier init epoch has lived in the cell before this one
 * @param created wall clock of the formatting host, for people only
 * @param firstNumber where fence tokens and permit ids of this cell began: above all of the storage's past
 * @param ready false while {@code storage-init} is at work: nobody may use the storage
 * @param migration present while the blocks are being copied to format 2; the storage is not ready meanwhile
 */
public record StorageHeader(
        CellId cell,
        StorageId storage,
        long initEpoch,
        long cellEpoch,
        Layout layout,
        Instant created,
        long firstNumber,
        boolean ready,
        Optional<Migration> migration) {
    /**
     * @param from the format 1 layout, whose blocks are still whole
     * @param attempt differs for every run, so that a run which was superseded writes no more
     */
    public record Migration(Layout from, long attempt) {}

    public StorageHeader {
        if (initEpoch <= 0) {
            throw new IllegalArgumentException("an init epoch is positive, not " + initEpoch);
        }
        if (cellEpoch <= 0 || cellEpoch > initEpoch) {
            throw new IllegalArgumentException(
                    "a cell begins with a storage or before it, not at " + cellEpoch + " on one of " + initEpoch);
        }
        created = Instant.ofEpochMilli(created.toEpochMilli());
    }

    public StorageHeader(
            CellId cell,
            StorageId storage,
            long initEpoch,
            long cellEpoch,
            Layout layout,
            Instant created,
            long firstNumber,
            boolean ready) {
        this(cell, storage, initEpoch, cellEpoch, layout, created, firstNumber, ready, Optional.empty());
    }

    public StorageHeader at(boolean nowReady) {
        return new StorageHeader(
                cell, storage, initEpoch, cellEpoch, layout, created, firstNumber, nowReady, migration);
    }

    /** The same storage, ready, with its blocks in another layout. */
    public StorageHeader with(Layout other) {
        return new StorageHeader(cell, storage, initEpoch, cellEpoch, other, created, firstNumber, true);
    }

    /** The header that stands while the blocks are copied from this layout to another. */
    public StorageHeader migratingTo(Layout other, long attempt) {
        Optional<Migration> begun = Optional.of(new Migration(layout, attempt));
        return new StorageHeader(cell, storage, initEpoch, cellEpoch, other, created, firstNumber, false, begun);
    }

    /** The header under which the blocks are whole: this one, or the one before an unfinished migration. */
    public StorageHeader beforeMigration() {
        return migration.map(begun -> with(begun.from)).orElse(this);
    }

    /** One line that says why an agent must keep off; empty when the storage is the one it looks for. */
    public Optional<String> whyUnfit(CellId wantedCell, StorageId wantedStorage, int hosts) {
        if (!cell.equals(wantedCell) || !storage.equals(wantedStorage)) {
            return Optional.of("foreign header: this is storage " + storage + " of cell " + cell + ", not storage "
                    + wantedStorage + " of cell " + wantedCell);
        }
        if (migration.isPresent()) {
            return Optional.of("its migration to format 2 has not finished; if that was interrupted, run"
                    + " 'qf-agent record migrate' again");
        }
        if (!ready) {
            return Optional.of("storage-init has not finished on it; run it again");
        }
        if (hosts > layout.capacity()) {
            return Optional.of("formatted for " + layout.capacity() + " hosts, the cell has " + hosts);
        }
        return Optional.empty();
    }
}
