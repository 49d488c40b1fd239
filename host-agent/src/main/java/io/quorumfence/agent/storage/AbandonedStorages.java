package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a restore may erase the quorum storages. It writes nothing, and blocks. Internal. */
public final class AbandonedStorages {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final CellConfig cell;
    private final MacKeys keys;
    private final StorageReader reader;

    private interface Look<T> {
        T at(StorageLink worker) throws WorkerGoneException, StorageInitException;
    }

    /** @param beats the bytes of all slots, for a living host may be unknown to the archive, or use a newer key */
    private record Old(StorageSpec storage, Layout layout, List<ByteBuffer> beats) {}

    public AbandonedStorages(CellConfig cell, MacKeys keys, Path natives) {
        this.cell = cell;
        this.keys = keys;
        reader = new StorageReader(keys, natives, LIMIT);
    }

    /**
     * Whether a storage holds the old cell.
     *
     * @throws StorageInitException if a host writes a heartbeat within a lease, or a storage holds anything else
     */
    public boolean holdOldCell() throws StorageInitException, InterruptedException {
        List<Old> found = new ArrayList<>();
        long leaseNs = cell.deadlines().self().toNanos();
        for (StorageSpec storage : cell.storages()) {
            StorageReading reading = reader.read(storage, StorageReader.Depth.RECORD);
            Optional<Layout> layout = reading.found()
                    .filter(header -> header.cell().equals(cell.cell()))
                    .map(header -> header.layout());
            if (layout.isPresent()) {
                found.add(new Old(storage, layout.get(), beats(storage, layout.get())));
                leaseNs = reading.beats().values().stream()
                        .mapToLong(beat -> beat.terms().selfNs())
                        .reduce(leaseNs, Math::max);
            } else if (!reading.problem().equals(StorageReader.MISSING)) {
                requireEmpty(storage);
            }
        }
        if (!found.isEmpty()) {
            Thread.sleep(cell.flight().plusNanos(leaseNs).toMillis());
        }
        for (Old old : found) {
            if (!old.beats.equals(beats(old.storage, old.layout))) {
                throw new StorageInitException("the cell still runs: a host writes heartbeats to " + old.storage.path()
                        + ". Switch it off for good, or use qf cell rejoin");
            }
        }
        return !found.isEmpty();
    }

    private List<ByteBuffer> beats(StorageSpec storage, Layout layout) throws StorageInitException {
        return look(storage, worker -> {
            WorkerReply reply = worker.run(WorkerOp.read(layout.beats(layout.capacity())));
            if (!reply.ok()) {
                throw new StorageInitException(reply.text());
            }
            return reply.reads();
        });
    }

    private void requireEmpty(StorageSpec storage) throws StorageInitException {
        HeaderRead header = look(
                storage,
                worker -> StorageSurvey.of(worker, storage, keys, cell.hosts(), new StorageFile(storage).size())
                        .header());
        if (header instanceof HeaderRead.Broken) {
            throw new StorageInitException(storage.path() + " is damaged or was written with another MAC key. Use the"
                    + " newest key directory, or choose an empty storage");
        }
        if (!(header instanceof HeaderRead.Blank)) {
            throw new StorageInitException(
                    storage.path() + " holds other data than this cell's; choose an empty storage");
        }
    }

    private <T> T look(StorageSpec storage, Look<T> look) throws StorageInitException {
        record Result<V>(Optional<V> value, String problem) {}
        Result<T> result = reader.within(
                storage,
                worker -> {
                    try {
                        return new Result<>(Optional.of(look.at(worker)), "");
                    } catch (WorkerGoneException | StorageInitException e) {
                        return new Result<>(Optional.empty(), String.valueOf(e.getMessage()));
                    }
                },
                why -> new Result<>(Optional.empty(), why));
        return result.value.orElseThrow(() -> new StorageInitException(storage.path() + ": " + result.problem));
    }
}
