package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.command.LocalCommand.StoreMemory;
import io.quorumfence.model.observation.EffectObservation.MemoryStored;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores whether self-fencing is armed, disarmed or disabled, and when it last acted, for the cooldown. The local disk
 * keeps that over a reboot, and a copy on tmpfs spares a restarted agent the wait for the disk. "Armed" counts on tmpfs
 * only once it is on the disk. Commands return at once and are carried out on a thread of their own.
 */
public final class SelfFenceFile implements AutoCloseable {
    static final String NAME = "self-fence";

    /** A file of its own, because the other holds one word and nothing else. */
    private static final String SWITCH = "cell-switch";

    private static final Logger LOG = LoggerFactory.getLogger(SelfFenceFile.class);
    /** There is none, and a disk need not be asked again in this boot. */
    private static final String NONE = "none\n";

    private static final int QUEUE_MAX = 16;
    private static final int FIELDS = 7;

    private final Path disk;
    private final Path tmpfs;
    private final Consumer<Observation> sink;
    private final ThreadPoolExecutor worker = Threads.serial("self-fence-file", QUEUE_MAX);
    private volatile boolean armedOnDisk;

    /** What was found; not intact when there may be something that cannot be read. */
    public record Found(Optional<SelfFenceMemory> memory, boolean intact) {}

    /**
     * @param directory on the local disk; made when it is missing
     * @param run on tmpfs
     */
    public SelfFenceFile(Path directory, Path run, Consumer<Observation> sink) {
        this.disk = directory.resolve(NAME);
        this.tmpfs = run.resolve(NAME);
        this.sink = sink;
    }

    /** Reads once, before any command; waits for the disk no longer than that. */
    public Found load(UUID bootId, Duration patience) {
        try {
            // What stands on tmpfs is of this boot, whichever boot wrote the memory.
            Optional<SelfFenceMemory> found;
            if (Files.exists(tmpfs)) {
                found = read(tmpfs);
            } else {
                found = worker.submit(() -> read(disk)).get(patience.toMillis(), TimeUnit.MILLISECONDS);
                if (found.isPresent()) {
                    write(tmpfs, found.get());
                } else {
                    DurableFiles.replace(tmpfs, NONE);
                }
            }
            armedOnDisk = found.filter(
                            memory -> memory.armed() && memory.bootId().equals(bootId))
                    .isPresent();
            return new Found(found, true);
        } catch (IOException | IllegalArgumentException | ExecutionException e) {
            LOG.error(
                    "{} cannot be read: {}; self-fencing is off until an operator runs qf cell arm",
                    disk,
                    e.getMessage());
        } catch (TimeoutException e) {
            LOG.error(
                    "{} cannot be read in {} ms; self-fencing is off until an operator runs qf cell arm",
                    disk,
                    patience.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new Found(Optional.empty(), false);
    }

    /** Answered by MemoryStored. */
    public void store(StoreMemory command) {
        try {
            worker.execute(() -> sink.accept(new MemoryStored(command.op(), isStored(command.memory()))));
        } catch (RejectedExecutionException e) {
            sink.accept(new MemoryStored(command.op(), false));
        }
    }

    private boolean isStored(SelfFenceMemory memory) {
        try {
            SelfFenceMemory known = armedOnDisk ? memory : memory.withArmed(memory.bootId(), false);
            write(tmpfs, known);
            Files.createDirectories(disk.toAbsolutePath().getParent());
            armedOnDisk &= memory.armed(); // a write that fails may have landed
            write(disk, memory);
            armedOnDisk = memory.armed();
            DurableFiles.replace(tmpfs, text(memory));
            return true;
        } catch (IOException e) {
            LOG.error("{} not written: {}", disk, Causes.of(e));
            return false;
        }
    }

    private static void write(Path file, SelfFenceMemory memory) throws IOException {
        if (memory.cellSwitch() != null) {
            DurableFiles.replace(file.resolveSibling(SWITCH), Json.encode(Messages.toMap(memory.cellSwitch())));
        }
        DurableFiles.replace(file, text(memory));
    }

    private static Optional<SelfFenceMemory> read(Path file) throws IOException {
        try {
            String content = SmallFile.text(file, StandardCharsets.US_ASCII);
            Path order = file.resolveSibling(SWITCH);
            if (content.equals(NONE)) {
                return Optional.empty();
            }
            return Optional.of(
                    Files.exists(order)
                            ? memory(content)
                                    .with(Messages.readResponse(
                                            Messages.parse(SmallFile.bytes(order)), CellSwitch.class))
                            : memory(content));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (InvalidMessage e) {
            throw new IOException(SWITCH + " beside it is damaged: " + e.getMessage(), e);
        }
    }

    static String text(SelfFenceMemory m) {
        String by = Base64.getEncoder().encodeToString(m.by().getBytes(StandardCharsets.UTF_8));
        return "v1 " + m.bootId() + ' ' + m.armed() + ' ' + m.actedNs() + ' ' + m.actions() + ' ' + m.disarmed() + " :"
                + by + '\n';
    }

    /** @throws IllegalArgumentException when it is not exactly as it was written */
    static SelfFenceMemory memory(String text) {
        String[] words = text.split(" ");
        if (words.length != FIELDS || !words[0].equals("v1") || !text.endsWith("\n") || !words[6].startsWith(":")) {
            throw new IllegalArgumentException("not a saved self-fencing state");
        }
        return new SelfFenceMemory(
                UUID.fromString(words[1]),
                flag(words[2]),
                Long.parseLong(words[3]),
                Integer.parseInt(words[4]),
                flag(words[5]),
                new String(Base64.getDecoder().decode(words[6].strip().substring(1)), StandardCharsets.UTF_8));
    }

    private static boolean flag(String word) {
        if (!word.equals("true") && !word.equals("false")) {
            throw new IllegalArgumentException("'" + word + "' is neither true nor false");
        }
        return word.equals("true");
    }

    @Override
    public void close() {
        worker.shutdown();
    }
}
