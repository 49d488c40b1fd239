package io.quorumfence.agent.recovery;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.recovery.core.VmMover;
import io.quorumfence.agent.recovery.host.PrivateFiles;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
final class MigrationNotes {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationNotes.class);
    private static final String GUARD = "migration-guard.sh";

    private final Path directory;

    /** @param supervisedNs on the kernel's monotonic clock, which all processes of one boot share */
    record Note(Migrate order, long supervisedNs) {}

    MigrationNotes(Path run) {
        directory = run.resolve("migrations");
    }

    /** What an earlier agent process has left. */
    List<Note> all() {
        return Stream.ofNullable(directory.toFile().listFiles((parent, name) -> name.endsWith(".json")))
                .flatMap(Stream::of)
                .map(File::toPath)
                .flatMap(file -> ReplicaFiles.load(file, Note.class).stream())
                .toList();
    }

    /** Writes the note, and starts the script, which ends when the note is gone. */
    synchronized void begin(Migrate order, String uri) {
        try (InputStream script = Objects.requireNonNull(MigrationNotes.class.getResourceAsStream(GUARD))) {
            PrivateFiles.directory(directory);
            replace(GUARD, script.readAllBytes());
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

    /** Whether the script has aborted the migration. */
    boolean isAborted(VmId vm) {
        return Files.exists(directory.resolve(vm + ".aborted"));
    }

    synchronized void end(VmId vm) {
        try {
            Files.deleteIfExists(directory.resolve(vm + ".json"));
            Files.deleteIfExists(directory.resolve(vm + ".aborted"));
        } catch (IOException e) {
            LOG.warn("cannot remove the note of the migration of VM {}: {}", vm, Causes.of(e));
        }
    }

    private void write(Migrate order) throws IOException {
        String note = Json.encode(Messages.toMap(new Note(order, System.nanoTime())));
        replace(order.vm() + ".json", note.getBytes(StandardCharsets.UTF_8));
    }

    private void replace(String name, byte[] content) throws IOException {
        Files.move(
                Files.write(directory.resolve("new"), content),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }
}
