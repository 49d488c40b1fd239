package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.config.Natives;
import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.recovery.core.VmMover;
import io.quorumfence.agent.recovery.core.migration.MigrationSupervisor;
import io.quorumfence.agent.recovery.core.step.HostCommand.MigrationNote;
import io.quorumfence.agent.recovery.runner.ReplicaFiles;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a note of each of this agent's migrations in the run directory, because libvirt goes on with a migration when
 * the agent ends. The next agent process adopts the noted migrations, and no others. Until then a script guards each.
 * The agent also uses that script for what libvirt has no call. A note that cannot be written does not stop its
 * migration. Any thread.
 */
public final class MigrationNotes {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationNotes.class);
    private static final String GUARD = "migration-guard.sh";

    private final Path directory;
    private final String uri;

    public MigrationNotes(Path run) {
        this(run.resolve("migrations"), "");
    }

    private MigrationNotes(Path directory, String uri) {
        this.directory = directory;
        this.uri = uri;
    }

    /** The same notes, with a script that reaches libvirt under this URI. */
    MigrationNotes of(String libvirt) {
        return new MigrationNotes(directory, libvirt);
    }

    /** What an earlier agent process has left. */
    List<MigrationNote> all() {
        return Stream.ofNullable(directory.toFile().listFiles((parent, name) -> name.endsWith(".json")))
                .flatMap(Stream::of)
                .map(File::toPath)
                .flatMap(file -> ReplicaFiles.load(file, MigrationNote.class).stream())
                .toList();
    }

    /** Writes the note, and starts the script, which ends when the note is gone. */
    synchronized void begin(Migrate order) {
        try (InputStream script = Objects.requireNonNull(MigrationNotes.class.getResourceAsStream(GUARD))) {
            DurableFiles.privateDirectory(directory);
            DurableFiles.replace(directory.resolve(GUARD), new String(script.readAllBytes(), StandardCharsets.UTF_8));
            write(order);
            long seconds = MigrationSupervisor.switchOverLimitMs(order) / 1_000;
            script(order.vm(), "watch", VmMover.THROTTLE_LIMIT_PERCENT, seconds).stream("")
                    .close();
        } catch (IOException e) {
            LOG.warn(
                    "if this agent stops, nothing will supervise the migration of VM {}: cannot use {}: {}",
                    order.vm(),
                    directory,
                    Causes.of(e));
        }
    }

    /** Runs one of the script's verbs, and returns what it prints. Blocks for 15 s at most. */
    String run(VmId vm, Object... words) throws IOException {
        Program.Ended ended = script(vm, words).finish("", Duration.ofSeconds(15));
        if (ended.code() != 0) {
            throw new IOException(
                    ended.err().isBlank() ? ended.toString() : ended.err().strip());
        }
        return ended.out().strip();
    }

    private Program script(VmId vm, Object... words) {
        Stream<Object> first = Stream.of(
                "sh", directory.resolve(GUARD), uri, vm, Natives.directory().resolve("qf-disconnect"));
        return Program.isolated(
                Stream.concat(first, Stream.of(words)).map(String::valueOf).toList());
    }

    /** Tells the script that this agent still supervises the migration. */
    synchronized void renew(Migrate order) {
        try {
            write(order);
        } catch (IOException e) {
            LOG.debug("cannot renew the note of the migration of VM {}: {}", order.vm(), Causes.of(e));
        }
    }

    boolean hasLimitedThrottle(VmId vm) {
        return Files.exists(directory.resolve(vm + ".limited"));
    }

    /** Removes the note. Returns whether the script has aborted the migration. */
    synchronized boolean end(VmId vm) {
        try {
            Files.deleteIfExists(directory.resolve(vm + ".json"));
            Files.deleteIfExists(directory.resolve(vm + ".peer"));
            return Files.deleteIfExists(directory.resolve(vm + ".aborted"));
        } catch (IOException e) {
            LOG.warn("cannot remove the note of the migration of VM {}: {}", vm, Causes.of(e));
            return false;
        }
    }

    private void write(Migrate order) throws IOException {
        ReplicaFiles.write(directory.resolve(order.vm() + ".json"), new MigrationNote(order, System.nanoTime()));
    }
}
