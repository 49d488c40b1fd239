package io.quorumfence.agent.vm.migration;

import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.vm.core.migration.MigrationSupervisor;
import io.quorumfence.agent.vm.core.step.HostCommand.MigrationNote;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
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
 * The agent also uses that script for what libvirt has no call or no time limit. Each {@link Handover} has a note of
 * its own, which may outlast the migration's. Any thread.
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
        return load(".json", MigrationNote.class);
    }

    List<Handover> handovers() {
        return load(".handover", Handover.class);
    }

    private <T extends Record> List<T> load(String suffix, Class<T> type) {
        return Stream.ofNullable(directory.toFile().listFiles((parent, name) -> name.endsWith(suffix)))
                .flatMap(Stream::of)
                .map(File::toPath)
                .flatMap(file -> ReplicaFiles.load(file, type).stream())
                .toList();
    }

    /** Writes the note, and starts the script, which ends when the note is gone. */
    synchronized void begin(Migrate order) throws IOException {
        install();
        write(order);
        long seconds = MigrationSupervisor.switchOverLimitMs(order) / 1_000;
        script(order.vm(), "watch", MigrationSupervisor.THROTTLE_LIMIT_PERCENT, seconds).stream("")
                .close();
    }

    /** Writes the note, and starts a script that lets the guest go on even if this agent stops. */
    synchronized void begin(Handover handover, String destinationUri) throws IOException {
        ReplicaFiles.write(file(handover, ".handover"), handover);
        script(handover, "follow", destinationUri).stream("").close();
    }

    private void install() throws IOException {
        try (InputStream script = Objects.requireNonNull(MigrationNotes.class.getResourceAsStream(GUARD))) {
            DurableFiles.privateDirectory(directory);
            DurableFiles.replace(directory.resolve(GUARD), new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    synchronized void save(Handover handover) throws IOException {
        if (Files.exists(file(handover, ".handover"))) {
            ReplicaFiles.write(file(handover, ".handover"), handover);
        }
    }

    /** Whether the script has seen the job fail. A later confirmation is that of somebody else's migration. */
    boolean hasFailed(Handover handover) {
        return Files.exists(file(handover, ".failed"));
    }

    synchronized void end(Handover handover) throws IOException {
        Files.deleteIfExists(file(handover, ".handover"));
        Files.deleteIfExists(file(handover, ".failed"));
    }

    private Path file(Handover handover, String suffix) {
        return directory.resolve(handover.vm() + "." + handover.mark().token() + suffix);
    }

    /** Runs one of the script's verbs, and returns what it prints. Blocks for 15 s at most. */
    String run(VmId vm, Object... words) throws IOException {
        return output(script(vm, words).finish("", Duration.ofSeconds(15)));
    }

    /** The same for a verb that makes several calls, each with a limit of its own. */
    void run(Handover handover, String verb, String destinationUri) throws IOException {
        output(script(handover, verb, destinationUri).finish("", Duration.ofMinutes(3)));
    }

    private static String output(Program.Ended ended) throws IOException {
        if (ended.code() != 0) {
            throw new IOException(
                    ended.err().isBlank()
                            ? ended.toString()
                            : ended.err().strip().replaceAll("\\s*\n", "; "));
        }
        return ended.out().strip();
    }

    private Program script(Handover handover, String verb, String destinationUri) {
        Handover.Mark mark = handover.mark();
        return script(handover.vm(), verb, mark.token(), mark.from().domainId(), handover.wasRunning(), destinationUri);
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
