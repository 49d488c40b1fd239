package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.wire.MacKeys;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The quorum storages of this host, each on a process and a thread of its own, so that one that hangs holds up none of
 * the others. Every command is answered by exactly one observation; workers open, shut and open again by themselves and
 * say so.
 */
public final class StorageWorkers implements AutoCloseable {
    private final Map<StorageId, StorageWorker> workers = new LinkedHashMap<>();
    private final AtomicInteger replaced = new AtomicInteger();

    private MarkExchange marks = MarkExchange.NONE;

    /**
     * @param natives directory of the native programs
     * @param run directory on tmpfs, for the workers' locks and memories; must exist
     * @param rawClockNs CLOCK_MONOTONIC_RAW
     * @param sink takes observations from the workers' threads and from callers of {@link #execute}; must not block
     * @param stranger told once a majority of the storages is of a newer cell than the one in which this boot has lived
     *     (decision 0195)
     */
    public StorageWorkers(
            CellConfig config,
            MacKeys keys,
            Path natives,
            Path run,
            LongSupplier rawClockNs,
            Consumer<Observation> sink,
            Runnable stranger) {
        int majority = Quorum.majority(config.storages().size());
        for (StorageSpec storage : config.storages()) {
            WorkerScope scope = WorkerScope.of(config, storage, keys, natives, run);
            workers.put(storage.id(), new StorageWorker(scope, rawClockNs, sink, () -> {
                if (replaced.incrementAndGet() == majority) {
                    stranger.run();
                }
            }));
        }
    }

    /**
     * Lets the beats carry recovery's unconfirmed catalog changes, the marks. Call it once, before {@link #start}. Both
     * functions run on the workers' threads, several at a time, and must not block.
     *
     * @param own asked for each beat that this host writes
     * @param read given the marks of each valid beat of another host that has any, before the observation of that read
     *     goes to the sink; it sees the same marks many times, and from a lagging storage older ones. When a worker
     *     opens, it is also given those of this host's own last beat
     */
    public void exchangeMarks(Supplier<BeatMarks> own, BiConsumer<HostId, BeatMarks> read) {
        marks = new MarkExchange(own, read);
    }

    /** Starts all workers; each reports {@code LaneOpened} or {@code LaneShut} when it knows. */
    public void start() {
        workers.values().forEach(worker -> worker.start(marks));
    }

    /** How many hosts the smallest storage has room for, as far as is known. */
    public int capacity() {
        return workers.values().stream().mapToInt(StorageWorker::capacity).min().orElse(Integer.MAX_VALUE);
    }

    /** Never blocks. A command for a worker that is shut or busy is answered at once, as failed. */
    public void execute(StorageCommand command) {
        StorageWorker worker = workers.get(command.storage());
        if (worker == null) {
            throw new IllegalArgumentException("storage " + command.storage() + " is not configured");
        }
        worker.offer(command);
    }

    /** Ends all workers. A process that hangs in the kernel is left behind and keeps its lock until it returns. */
    @Override
    public void close() {
        try {
            for (StorageWorker worker : workers.values()) {
                worker.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
