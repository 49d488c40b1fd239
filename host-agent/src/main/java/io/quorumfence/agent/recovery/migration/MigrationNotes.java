package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.recovery.core.VmMover;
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
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a note of each of this agent's migrations in the run directory, because libvirt goes on with a migration when
 * the agent ends. The next agent process adopts the noted migrations, and no others. Until then a script guards each.
 * A note that cannot be written does not stop its migration. Any thread.
 */
public final class MigrationNotes {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationNotes.class);
    private static final String GUARD = "migration-guard.sh";

    private final Path directory;

    public MigrationNotes(Path run) {
        directory = run.resolve("migrations");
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
    synchronized void begin(Migrate order, String uri) {
        try (InputStream script = Objects.requireNonNull(MigrationNotes.class.getResourceAsStream(GUARD))) {
            DurableFiles.privateDirectory(directory);
            DurableFiles.replace(directory.resolve(GUARD), new String(script.readAllBytes(), StandardCharsets.UTF_8));
            write(order);
            String limit = String.valueOf(VmMover.THROTTLE_LIMIT_PERCENT);
            Program.isolated(List.of(
                            "sh",
                            directory.resolve(GUARD).toString(),
                            uri,
                            order.vm().toString(),
                            limit))
                    .stream("")
                    .close();
        } catch (IOException e) {
            LOG.warn(
                    "if this agent stops, nothing will supervise the migration of VM {}: cannot use {}: {}",
                    order.vm(),
                    directory,
                    Causes.of(e));
        }
    }

    /** Tells the script that this agent still supervises the migration. */
    synchronized void renew(Migrate order) {
        try {
            write(order);
        } catch (IOException e) {
            LOG.debug("cannot renew the note of the migration of VM {}: {}", order.vm(), Causes.of(e));
        }
    }

    /** Removes the note. Returns whether the script has aborted the migration. */
    synchronized boolean end(VmId vm) {
        try {
            Files.deleteIfExists(directory.resolve(vm + ".json"));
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
