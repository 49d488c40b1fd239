package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tries a storage the way an agent uses it, and times its requests. Changes no block, so agents may run meanwhile.
 * Blocks for as long as the storage does; {@link #close} may come from any thread.
 */
public final class StorageProbe implements AutoCloseable {
    private static final int SAMPLES = 9;
    private static final Set<String> LOCAL = Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "tmpfs", "overlay");

    private final StorageSpec storage;
    private final Path program;
    private final Set<String> notes = new LinkedHashSet<>();
    private volatile @Nullable StorageLink link;

    /** @param storage for a file, its directory will do as the path */
    public StorageProbe(StorageSpec storage, Path natives) {
        this.storage = storage;
        program = natives.resolve("qf-lane");
    }

    /** The times of single requests, and what else an operator should know. */
    public record Result(Duration median, Duration slowest, List<String> notes) {}

    /** Tries the storage; the exception says in one line why it is unfit. */
    public Result measure() throws IOException {
        if (storage.remote().isPresent()) {
            return time(storage, WorkerOp.read(), 1);
        }
        Path path = Path.of(storage.path());
        if (path.startsWith("/dev") && !path.startsWith("/dev/shm")) {
            refuseUnfit(storage);
            notes.add("only reads were timed, since a write would change the device");
            return time(storage, WorkerOp.read(Layout.standard().last()), 1);
        }
        try {
            return timeScratchFile(Files.isDirectory(path) ? path : path.resolveSibling(""));
        } catch (AccessDeniedException e) {
            throw new IOException(e.getFile() + ": " + new StorageFile(storage).why(e), e);
        }
    }

    private Result timeScratchFile(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        String mount = storage.mount().isPresent() ? storage.mount().get() : mountOf(directory.toRealPath());
        refuseUnfit(new StorageSpec(storage.id(), storage.path(), Optional.of(mount)));
        String type = Files.getFileStore(directory).type();
        if (LOCAL.contains(type)) {
            notes.add(type + " is a local file system; every host must reach this same file");
        }
        Path scratch = Files.createTempFile(directory, ".quorumfence-check", "");
        try {
            Files.write(scratch, new byte[Layout.BLOCK]);
            BlockWrite write = new BlockWrite(0, new byte[Layout.BLOCK], new Entry.Stamp(0, 0, 0));
            // Two, because the check of the path beside them may take as long.
            return time(
                    new StorageSpec(storage.id(), scratch.toString(), storage.mount()),
                    new WorkerOp(List.of(write, write), List.of()),
                    2);
        } finally {
            Files.delete(scratch);
        }
    }

    private static String mountOf(Path directory) throws IOException {
        Path parent = directory.getParent();
        return parent == null || Mounts.read().at(directory).isPresent() ? directory.toString() : mountOf(parent);
    }

    private static void refuseUnfit(StorageSpec spec) throws IOException {
        Optional<String> why = UnfitDevices.OF_HOST.whyUnfit(spec);
        if (why.isPresent()) {
            throw new IOException(why.get());
        }
    }

    private Result time(StorageSpec spec, WorkerOp op, int requests) throws IOException {
        Path lock = Files.createTempFile("qf-check", ".lock");
        lock.toFile().deleteOnExit(); // this thread may hang for good
        try (StorageLink opened = StorageLink.open(program, lock, spec, List.of("_check"), System::nanoTime)) {
            link = opened;
            run(opened, WorkerOp.read(new Layout.Range(0, Layout.BLOCK)));
            List<Duration> times = new ArrayList<>();
            while (times.size() < SAMPLES) {
                times.add(run(opened, op).dividedBy(requests));
            }
            Collections.sort(times);
            return new Result(times.get(SAMPLES / 2), times.get(SAMPLES - 1), List.copyOf(notes));
        }
    }

    private Duration run(StorageLink opened, WorkerOp op) throws IOException {
        WorkerReply reply = opened.run(op);
        if (!reply.ok()) {
            throw new IOException(reply.text());
        }
        if (!reply.text().isEmpty()) {
            notes.add(reply.text());
        }
        return Duration.ofNanos(reply.endNs() - reply.startNs());
    }

    @Override
    public void close() {
        Optional.ofNullable(link).ifPresent(StorageLink::close);
    }
}
