package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.BlockAudit;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Reads storages without taking part in the cell: beside running agents or without any, writing nothing. Each storage
 * is read by a worker process of its own, past caches, and given up after a limit; the process may then hang, this one
 * does not. Its locks are its own, so it holds up no agent.
 */
public final class StorageReader {
    /** The problem of a storage whose file is yet to be made. */
    static final String MISSING = "there is no such file or device";

    private final MacKeys keys;
    private final Path natives;
    private final Duration limit;

    /** How much to look at: what a picture of the cell needs, or every block there is. */
    public enum Depth {
        RECORD,
        ALL
    }

    public StorageReader(MacKeys keys, Path natives, Duration limit) {
        this.keys = keys;
        this.natives = natives;
        this.limit = limit;
    }

    /** Blocks for the limit at most. */
    public StorageReading read(StorageSpec storage, Depth depth) {
        return within(
                storage, worker -> quietly(worker, storage, depth, true), why -> StorageReading.failed(storage, why));
    }

    /** Reads them side by side, so that several storages that hang cost the limit once. The readings are in order. */
    public List<StorageReading> readAll(List<StorageSpec> storages, Depth depth) {
        return Parallel.map(storages, storage -> read(storage, depth));
    }

    /** The record, with no look at the path from this process: a thread that hangs on a mount keeps it from ending. */
    StorageReading readByWorkerOnly(StorageSpec storage) {
        return within(
                storage,
                worker -> quietly(worker, storage, Depth.RECORD, false),
                why -> StorageReading.failed(storage, why));
    }

    /** Does something else on a link that writes nothing, within the same limit. */
    <T> T within(StorageSpec storage, Function<StorageLink, T> work, Function<String, T> failed) {
        Path locks;
        try {
            locks = Files.createTempDirectory("qf-record");
        } catch (IOException e) {
            return failed.apply("no directory for the lane's lock: " + e.getMessage());
        }
        Path lock = locks.resolve("lane.lock");
        try (StorageLink worker =
                StorageLink.open(natives.resolve("qf-lane"), lock, storage, List.of(), System::nanoTime)) {
            return Threads.call("read-" + storage.id(), () -> work.apply(worker))
                    .get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return failed.apply("no answer in " + limit.toSeconds() + " s");
        } catch (ExecutionException | WorkerGoneException e) {
            return failed.apply(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failed.apply("the reading was interrupted");
        } finally {
            remove(lock);
            remove(locks);
        }
    }

    private static void remove(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            // A worker that hangs may still make it; the directory is for temporary files.
            path.toFile().deleteOnExit();
        }
    }

    private StorageReading quietly(StorageLink worker, StorageSpec storage, Depth depth, boolean measures) {
        try {
            if (measures && storage.remote().isEmpty()) {
                // The worker opens the file first, which renews what an NFS client has cached of its name and size.
                WorkerReply opened = worker.run(WorkerOp.read());
                if (!opened.ok() && Files.notExists(Path.of(storage.path()))) {
                    return StorageReading.failed(storage, MISSING);
                }
            }
            return read(worker, storage, depth, measures ? new StorageFile(storage).size() : Long.MAX_VALUE);
        } catch (WorkerGoneException e) {
            return StorageReading.failed(storage, e.line());
        } catch (StorageInitException e) {
            return StorageReading.failed(storage, e.line());
        } catch (RuntimeException e) {
            return StorageReading.failed(storage, "cannot be read: " + Causes.of(e));
        }
    }

    private StorageReading read(StorageLink worker, StorageSpec storage, Depth depth, long size)
            throws WorkerGoneException, StorageInitException {
        if (size < Layout.PAIR) {
            return new StorageReading(storage, new HeaderRead.Blank(), Map.of(), Map.of(), List.of(), "");
        }
        ByteBuffer pair = range(worker, Layout.header());
        HeaderRead header = new HeaderCodec(keys).open(pair);
        List<BlockAudit.Fault> faults = new ArrayList<>(BlockAudit.header(keys, pair));
        if (!(header instanceof HeaderRead.Found found)) {
            return new StorageReading(storage, header, Map.of(), Map.of(), faults, "");
        }
        if (found.header().migration().isPresent()) {
            StorageHeader begun = found.header();
            return StorageReading.failed(
                    storage, begun.whyUnfit(begun.cell(), begun.storage(), 1).orElseThrow());
        }
        if (size < found.header().layout().size()) {
            return StorageReading.failed(
                    storage,
                    "is " + size + " bytes long, its header says "
                            + found.header().layout().size() + ": cut off");
        }
        return ofOurs(worker, storage, found.header(), depth, faults);
    }

    private StorageReading ofOurs(
            StorageLink worker, StorageSpec storage, StorageHeader header, Depth depth, List<BlockAudit.Fault> faults)
            throws WorkerGoneException, StorageInitException {
        Layout layout = header.layout();
        StorageBlocks blocks = new StorageBlocks(keys, header);
        ByteBuffer ballotRange = range(worker, layout.ballots(layout.capacity()));
        Map<Integer, BallotBlock> ballots = new HashMap<>();
        Ballots reader = new Ballots(blocks);
        List<Entry<BallotBlock>> entries = reader.openAll(ballotRange, worker::read);
        for (int host = 0; host < layout.capacity(); host++) {
            int at = host;
            entries.get(host).slot().value().ifPresent(block -> ballots.put(at, block));
        }
        Optional<CellRecord> newest =
                new StorageReading(storage, new HeaderRead.Found(header), ballots, Map.of(), List.of(), "").newest();
        ByteBuffer beatRange = range(worker, layout.beats(layout.capacity()));
        Map<Integer, Beat> beats = new HashMap<>();
        for (int host = 0; host < layout.capacity(); host++) {
            int at = host;
            ByteBuffer entry = beatRange.slice(host * layout.beatPair(), layout.beatPair());
            blocks.openBeat(host, StorageReading.member(newest, host), entry)
                    .slot()
                    .value()
                    .ifPresent(beat -> beats.put(at, beat));
        }
        faults.addAll(0, foundOld(worker, blocks, newest));
        BlockAudit audit = new BlockAudit(keys, header, index -> StorageReading.member(newest, index));
        faults.addAll(audit.beats(beatRange));
        for (int suspect = 0; depth == Depth.ALL && suspect < layout.capacity(); suspect++) {
            faults.addAll(audit.mailRow(suspect, range(worker, layout.mailRow(suspect, layout.capacity()))));
        }
        faults.addAll(audit.ballots(ballotRange, entries));
        for (int host = 0; depth == Depth.ALL && layout.format() > 1 && host < layout.capacity(); host++) {
            List<Optional<Ballots.Whole>> copies = reader.inspect(host, worker::read)
                    .orElseThrow(() -> new StorageInitException("its checkpoints cannot be read"));
            faults.addAll(audit.checkpoints(host, entries.get(host), copies));
        }
        return new StorageReading(storage, new HeaderRead.Found(header), ballots, beats, faults, "");
    }

    /** Nothing on a storage that came back old is what its writers wrote last. */
    private static List<BlockAudit.Fault> foundOld(
            StorageLink worker, StorageBlocks blocks, Optional<CellRecord> newest)
            throws WorkerGoneException, StorageInitException {
        List<BlockAudit.Fault> faults = new ArrayList<>();
        List<HostId> members = newest.map(CellRecord::members).orElse(List.of());
        for (int host = 0; host < members.size(); host++) {
            Layout.Range place = blocks.layout().oldMark(host);
            Entry<MailEntry> word = blocks.openOldMark(host, members.get(host), range(worker, place));
            if (word.slot().value().isPresent()) {
                faults.add(new BlockAudit.Fault(
                        "rollback mark of " + members.get(host),
                        place.offset(),
                        OldMark.cameBackOld(members.get(host))));
            }
        }
        return faults;
    }

    private static ByteBuffer range(StorageLink worker, Layout.Range range)
            throws WorkerGoneException, StorageInitException {
        WorkerReply reply = worker.run(WorkerOp.read(range));
        if (!reply.ok()) {
            throw new StorageInitException("cannot be read at offset " + range.offset() + ": " + reply.text());
        }
        return reply.reads().get(0);
    }
}
