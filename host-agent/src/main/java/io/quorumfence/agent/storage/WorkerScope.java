package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.MacKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of one storage worker: its storage, and the cell, host and keys for which it reads and writes.
 *
 * @param program the {@code qf-lane} executable
 * @param run directory on tmpfs for the worker's lock and memory
 * @param watch how long an own beat of unknown origin must stand still before it is taken for a dead predecessor's
 */
record WorkerScope(
        CellId cell,
        HostId self,
        int selfIndex,
        List<HostId> members,
        StorageSpec storage,
        MacKeys keys,
        Path program,
        Path run,
        Duration watch) {
    private static final int WATCHED_BEATS = 3;
    /** A beat round and one other operation lie between two beats of a busy worker. */
    private static final int REQUESTS_BETWEEN_BEATS = 8;
    /** One read that hung says little about the next, and must not keep the worker shut for minutes. */
    private static final int WATCH_STRETCH_MAX = 10;

    WorkerScope {
        members = List.copyOf(members);
    }

    static WorkerScope of(CellConfig config, StorageSpec storage, MacKeys keys, Path natives, Path run) {
        return new WorkerScope(
                config.cell(),
                config.host(),
                config.indexOf(config.host()),
                config.hosts(),
                storage,
                keys,
                natives.resolve("qf-lane"),
                run,
                config.deadlines().beat().multipliedBy(WATCHED_BEATS));
    }

    /** The watch on a storage where one read took this long: a living agent beats less often on a slow one. */
    Duration watch(Duration oneRead) {
        long needed = oneRead.toNanos() * REQUESTS_BETWEEN_BEATS;
        return Duration.ofNanos(Math.max(watch.toNanos(), Math.min(needed, watch.toNanos() * WATCH_STRETCH_MAX)));
    }

    Duration beat() {
        return watch.dividedBy(WATCHED_BEATS);
    }

    /** For a command that runs instead of this host's agent, and may write its blocks. */
    StorageLink linkOfOperator() throws WorkerGoneException {
        return StorageLink.open(
                program, lock(), storage, List.of(StorageLink.OPERATOR, self.value()), System::nanoTime);
    }

    Path lock() {
        return run.resolve("lane-" + storage.id() + ".lock");
    }

    Path memory() {
        return run.resolve("lane-" + storage.id() + ".seen");
    }
}
