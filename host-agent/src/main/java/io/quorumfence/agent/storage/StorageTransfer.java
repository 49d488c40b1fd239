package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageHeader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;

/**
 * The storage side of a change of quorum storages, beside the running agent of one host (rule 22). It only reads the
 * storages that the cell uses, and writes only those that it adds. Blocks with the added storages.
 */
public final class StorageTransfer implements AutoCloseable {
    private static final Duration READ_LIMIT = Duration.ofSeconds(20);
    private static final long WORKER_END_MS = 2_000;

    private final CellConfig cell;
    private final List<StorageSpec> next;
    private final MacKeys keys;
    private final Path natives;
    private final Path run;
    private final StorageReader reader;
    private final List<StorageLink> links = new ArrayList<>();
    private final Map<StorageId, AddedStorage> unfilled = new TreeMap<>();

    /**
     * @param cell the configuration in force on this host
     * @param next the storages that the cell is to have
     * @param run directory for the locks that keep two commands apart on one host
     */
    public StorageTransfer(CellConfig cell, List<StorageSpec> next, MacKeys keys, Path natives, Path run) {
        this.cell = cell;
        this.next = List.copyOf(next);
        this.keys = keys;
        this.natives = natives;
        this.run = run;
        reader = new StorageReader(keys, natives, READ_LIMIT);
    }

    private List<StorageSpec> added() {
        return next.stream()
                .filter(storage -> !cell.storageIds().contains(storage.id()))
                .toList();
    }

    /** A digest of where the added storages are. */
    public StorageId places() {
        String all = added().stream()
                .map(storage -> storage.id() + " " + storage.path() + " "
                        + storage.remote().map(RemoteStorage::cluster).orElse(""))
                .sorted()
                .collect(Collectors.joining("\n"));
        return new StorageId("at-"
                + UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .substring(0, 13));
    }

    /**
     * Formats the added storages with the sizes of the present ones, and returns their init epochs. No agent can use
     * them yet.
     *
     * @param begun whether the record names them already
     */
    public Map<StorageId, Long> prepare(boolean begun, long nowMs) throws StorageInitException, InterruptedException {
        List<StorageReading> present = readMajority(cell.storages());
        StorageHeader like = present.get(0)
                .found()
                .orElseThrow()
                .with(StorageReading.roomiest(present).orElseThrow());
        Map<StorageId, Long> epochs = new TreeMap<>();
        for (StorageSpec storage : added()) {
            new StorageFile(storage).create();
            try {
                epochs.put(
                        storage.id(), open(storage).prepare(like, begun, nowMs, span -> Thread.sleep(span.toMillis())));
            } catch (WorkerGoneException e) {
                throw gone(storage.id(), e);
            }
        }
        return epochs;
    }

    /** Checks that the added storages are as {@link #prepare} left them, and keeps this host's other commands off. */
    public void hold(Map<StorageId, Long> epochs) throws StorageInitException {
        for (StorageSpec storage : added()) {
            try {
                AddedStorage added = open(storage);
                if (!added.isReady(epochs.getOrDefault(storage.id(), 0L))) {
                    unfilled.put(storage.id(), added);
                }
            } catch (WorkerGoneException e) {
                throw gone(storage.id(), e);
            }
        }
    }

    /**
     * Waits for the seals, then makes the held storages ready.
     *
     * @param closed from this host's tmpfs
     */
    public void fill(CellRecord closed, Duration patience) throws StorageInitException, InterruptedException {
        if (unfilled.isEmpty()) {
            return;
        }
        StorageList list = StorageList.of(closed);
        if (!list.hasClosed(cell.storageIds())
                || !list.change().orElseThrow().places().equals(places())) {
            throw new StorageInitException("another command has changed the storages to " + list.current());
        }
        ClosedStorages.LastBeats last = new ClosedStorages(cell, keys, reader, closed).await(patience);
        for (Map.Entry<StorageId, AddedStorage> added : unfilled.entrySet()) {
            try {
                added.getValue().fill(closed, last.beats(), last.marks());
            } catch (WorkerGoneException e) {
                throw gone(added.getKey(), e);
            }
        }
    }

    /** Fails unless this host can write these storages, and finds them under these init epochs. */
    public void requireSame(Map<StorageId, Long> epochs) throws StorageInitException {
        for (StorageSpec storage : next) {
            Long epoch = epochs.get(storage.id());
            String why = epoch == null ? "" : reader.within(storage, link -> whyOther(link, epoch), text -> text);
            if (!why.isEmpty()) {
                throw new StorageInitException("storage " + storage.id() + ": " + storage.path() + ": " + why
                        + "; attach the same storage on every host");
            }
        }
    }

    private String whyOther(StorageLink link, long epoch) {
        try {
            WorkerReply reply = link.run(WorkerOp.read());
            reply = reply.ok() ? link.run(WorkerOp.read(Layout.header())) : reply;
            if (!reply.ok()) {
                return reply.text();
            }
            return new HeaderCodec(keys).open(reply.reads().get(0)) instanceof HeaderRead.Found found
                            && found.header().initEpoch() == epoch
                    ? ""
                    : "this host does not see what was just written there";
        } catch (WorkerGoneException e) {
            return e.line();
        }
    }

    /** The newest record on a majority of the next storages, which must name them. */
    public CellRecord nextRecord() throws StorageInitException, InterruptedException {
        List<StorageId> ids = next.stream().map(StorageSpec::id).toList();
        return readMajority(next).stream()
                .flatMap(reading -> reading.newest().stream())
                .max(Comparator.comparingLong(CellRecord::version))
                .filter(record -> StorageList.of(record).names(ids))
                .orElseThrow(() -> new StorageInitException("the storages " + ids + " hold no record that names them"));
    }

    /** Returns as soon as a majority has shown the cell, so that a dead storage delays nothing. */
    private List<StorageReading> readMajority(List<StorageSpec> storages)
            throws StorageInitException, InterruptedException {
        BlockingQueue<StorageReading> answers = new LinkedBlockingQueue<>();
        for (StorageSpec storage : storages) {
            Threads.start("look-" + storage.id(), () -> answers.add(reader.readByWorkerOnly(storage)));
        }
        List<StorageReading> good = new ArrayList<>();
        Map<StorageId, String> bad = new TreeMap<>();
        while (good.size() < Quorum.majority(storages.size())) {
            if (good.size() + bad.size() == storages.size()) {
                throw new StorageInitException("a majority of the storages must be readable: " + bad);
            }
            StorageReading answer = answers.take();
            whyUnfit(answer).ifPresentOrElse(why -> bad.put(answer.storage().id(), why), () -> good.add(answer));
        }
        return good;
    }

    private Optional<String> whyUnfit(StorageReading reading) {
        if (!reading.problem().isEmpty() || reading.found().isEmpty()) {
            return Optional.of(
                    reading.problem().isEmpty() ? WorkerHeaders.whyNone(reading.header()) : reading.problem());
        }
        return reading.found()
                .get()
                .whyUnfit(cell.cell(), reading.storage().id(), cell.members().size());
    }

    private AddedStorage open(StorageSpec storage) throws WorkerGoneException {
        StorageLink link = StorageLink.open(
                natives.resolve("qf-lane"),
                run.resolve("add-" + storage.id() + ".lock"),
                storage,
                List.of(StorageLink.OPERATOR),
                System::nanoTime);
        links.add(link);
        link.run(WorkerOp.read()); // takes the lock, also for a file that is still empty
        return new AddedStorage(cell, storage, keys, link);
    }

    private static StorageInitException gone(StorageId storage, WorkerGoneException e) {
        return new StorageInitException("storage " + storage + ": "
                + (e.isHeldByPredecessor() ? "another command is still working on it" : e.line()));
    }

    @Override
    public void close() {
        try {
            for (StorageLink link : links) {
                link.close();
                link.awaitEnd(WORKER_END_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
