package io.quorumfence.agent.recovery;

import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replica on the local disk for a power loss of the whole cell: one file for each entry, readable by the
 * agent's user only. It has a thread to itself, so a hung disk delays no recovery.
 */
final class ReplicaFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFiles.class);

    private final Path directory;
    private final Replica replica;
    private Cursor saved = Cursor.START;

    ReplicaFiles(Path directory, Replica replica) {
        this.directory = directory;
        this.replica = replica;
    }

    /** A damaged file is skipped; the other agents have its entry too. */
    void load() throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        List<Bundle> stored = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".json")).toList()) {
                try {
                    stored.add(Bundle.read(Files.readAllBytes(file)));
                } catch (IOException e) {
                    LOG.warn("recovery skips {}: {}", file, e.getMessage());
                }
            }
        }
        saved = replica.restore(stored);
    }

    /** Waits up to the limit for changes, and writes them. */
    void save(long limitMs) throws IOException {
        if (!replica.changed(saved, limitMs).join()) {
            return;
        }
        RecoveryCalls.Feed feed = replica.since(saved);
        for (VmEntry entry : feed.changes().vms()) {
            write(
                    "vm-" + entry.vm(),
                    Bundle.of(replica.find(entry.vm()).stream().toList()));
        }
        for (Catalog.Policy policy : feed.changes().policies()) {
            write("policy-" + policy.vm(), new Bundle(List.of(), List.of(policy), List.of()));
        }
        for (Catalog.Drain drain : feed.changes().drains()) {
            write("drain-" + drain.host(), new Bundle(List.of(), List.of(), List.of(drain)));
        }
        force(directory);
        saved = feed.next();
    }

    private void write(String name, Bundle bundle) throws IOException {
        Path fresh = directory.resolve("entry.new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(fresh, Json.encode(Messages.toMap(bundle)));
        force(fresh);
        Files.move(fresh, directory.resolve(name + ".json"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
