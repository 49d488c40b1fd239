package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.LocalCopy;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.host.PrivateFiles;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replica on the local disk for a power loss of the whole cell: one file for each entry, readable by the
 * agent's user only. It has a thread to itself, so a hung disk delays no recovery.
 */
final class ReplicaFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFiles.class);
    /** Not named {@code .json}, which an older agent would try to read as an entry. */
    private static final String COPIES = "local-definitions";

    private static final String PROGRESS = "progress.json";

    private final Path directory;
    private final Replica replica;
    private final Catalog progress = new Catalog();
    private boolean hasUnsynced;
    private Cursor saved = Cursor.START;
    private long savedRevision;

    record Copies(List<LocalCopy> copies) {}

    ReplicaFiles(Path directory, Replica replica) {
        this.directory = directory;
        this.replica = replica;
    }

    /** The parser's own message is dropped, because it may quote a definition. */
    static <T extends Record> T read(byte[] json, Class<T> type) throws IOException {
        try {
            return Messages.readResponse(Messages.parse(json), type);
        } catch (InvalidMessage e) {
            throw new IOException("its content is damaged or has an unknown format");
        }
    }

    /** A damaged file is skipped; the other agents have its entry too. */
    void load() throws IOException {
        PrivateFiles.directory(directory);
        List<Bundle> stored = new ArrayList<>();
        boolean isWhole = true;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".json") && !path.endsWith(PROGRESS))
                    .toList()) {
                Optional<Bundle> bundle = load(file, Bundle.class);
                bundle.ifPresent(stored::add);
                isWhole &= bundle.isPresent();
            }
        }
        if (isWhole) {
            load(directory.resolve(PROGRESS), Bundle.class).ifPresent(bundle -> {
                stored.add(bundle);
                Optional.ofNullable(bundle.sync()).ifPresent(progress::merge);
            });
        }
        saved = replica.restore(stored);
        load(directory.resolve(COPIES), Copies.class)
                .ifPresent(file -> replica.run(core -> core.remember(file.copies)));
    }

    /** Waits up to the limit for changes, and writes them. */
    void save(long limitMs) throws IOException, InterruptedException {
        if (!replica.await(core -> !replica.isAt(saved) || core.copiesRevision() != savedRevision, limitMs)) {
            return;
        }
        RecoveryCalls.Feed feed = replica.since(saved);
        Catalog.Changes changes = feed.changes();
        Catalog.Sync sync = Optional.ofNullable(changes.sync()).orElseThrow();
        for (VmId vm : Stream.of(
                        changes.vms().stream().map(VmEntry::vm),
                        sync.announced().stream().map(Catalog.Change::vm),
                        changes.storedVms().stream().map(StoredVm::vm))
                .flatMap(Function.identity())
                .distinct()
                .toList()) {
            write("vm-" + vm + ".json", replica.call(core -> entry(core, vm)));
        }
        for (Catalog.Policy policy : changes.policies()) {
            write("policy-" + policy.vm() + ".json", new Bundle(List.of(), List.of(policy), List.of(), null));
        }
        for (Catalog.Drain drain : changes.drains()) {
            write("drain-" + drain.host() + ".json", new Bundle(List.of(), List.of(), List.of(drain), null));
        }
        for (VmOrigin origin : Objects.requireNonNull(changes.origins())) {
            write("origin-" + origin.vm() + ".json", Bundle.of(origin));
        }
        saveCopies();
        if (hasUnsynced) {
            PrivateFiles.force(directory);
            hasUnsynced = false;
        }
        saveProgress(sync);
        saved = feed.next();
    }

    private void saveCopies() throws IOException {
        long revision = replica.call(RecoveryCore::copiesRevision);
        if (revision != savedRevision) {
            write(COPIES, new Copies(replica.call(RecoveryCore::copies)));
            savedRevision = revision;
        }
    }

    /** Written last, and only as far as the entries on the disk go. */
    private void saveProgress(Catalog.Sync sync) throws IOException {
        long before = progress.sequence();
        progress.merge(new Catalog.Sync(List.of(), sync.reached(), sync.omitted(), sync.spread()));
        if (progress.sequence() != before) {
            write(
                    PROGRESS,
                    new Bundle(
                            List.of(), List.of(), List.of(), progress.since(0).sync()));
        }
    }

    private static Bundle entry(RecoveryCore core, VmId vm) {
        return core.catalog()
                .bundle(
                        List.of(vm),
                        new Catalog.Sync(
                                core.catalog().entries().latestChange(vm).stream()
                                        .toList(),
                                List.of(),
                                List.of()));
    }

    static <T extends Record> Optional<T> load(Path file, Class<T> type) {
        try {
            return Files.exists(file) ? Optional.of(read(SmallFile.state(file), type)) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("recovery skips {}: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    private void write(String name, Record content) throws IOException {
        hasUnsynced = true;
        Path fresh = PrivateFiles.write(
                directory.resolve("entry.new"),
                Json.encode(Messages.toMap(content)).getBytes(StandardCharsets.UTF_8));
        Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
