package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the definitions that recovery removes from libvirt or replaces, so that an operator can get them back. Each
 * backup has its own directory. Calls block.
 *
 * @param spare takes a backup that cannot be written below the root
 */
public record Backups(Path root, Path spare) {
    static final int KEPT = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
    private static final int UUID_LENGTH = 36;
    private static final Pattern NAME = Pattern.compile("[-\\p{XDigit}]{36}-[-\\d]{10}T[\\d.]+Z");
    private static final Path SAVED_IMAGES = Path.of("/var/lib/libvirt/qemu/save");

    public Backups(Path root) {
        this(root, Path.of("/var/lib/libvirt/quorumfence-backup"));
    }

    /** Returns the directory. Snapshots and checkpoints are numbered in the order in which to define them. */
    Path keep(VmId vm, String definition, Definition.Extras extras) throws IOException {
        try {
            return keepIn(root, vm, definition, extras);
        } catch (IOException e) {
            LOG.warn("Recovery cannot back up VM {} in {}, and tries {}: {}", vm, root, spare, Causes.of(e));
            return keepIn(spare, vm, definition, extras);
        }
    }

    /** For what the catalog has too, so that nothing is lost without the backup. */
    void keepIfPossible(VmId vm, String definition, Definition.Extras extras) {
        try {
            keep(vm, definition, extras);
        } catch (IOException e) {
            LOG.warn("Recovery goes on without a backup of VM {}, which the catalog describes: {}", vm, Causes.of(e));
        }
    }

    private static Path keepIn(Path root, VmId vm, String definition, Definition.Extras extras) throws IOException {
        Optional<Path> same = same(root, vm, definition, extras);
        if (same.isPresent()) {
            return same.get();
        }
        String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString().replace(":", "");
        Path directory = DurableFiles.privateDirectory(root.resolve(vm + "-" + time));
        try {
            DurableFiles.write(directory.resolve("definition.xml"), definition, DurableFiles.PRIVATE);
            if (extras.autostart()) {
                DurableFiles.write(directory.resolve("autostart"), "", DurableFiles.PRIVATE);
            }
            write(directory, "snapshot", extras.snapshots());
            write(directory, "checkpoint", extras.checkpoints());
            DurableFiles.force(directory);
            DurableFiles.force(root);
        } catch (IOException e) {
            discard(directory);
            throw e;
        }
        dropOldest(root, directory);
        return directory;
    }

    /** Leaves alone what an operator has put there or has renamed. */
    private static void dropOldest(Path root, Path newest) {
        try (Stream<Path> all = Files.list(root)) {
            all.filter(path -> NAME.matcher(path.getFileName().toString()).matches() && !path.equals(newest))
                    .sorted(Comparator.comparing(
                            path -> path.getFileName().toString().substring(UUID_LENGTH), Comparator.reverseOrder()))
                    .skip(KEPT - 1)
                    .toList()
                    .forEach(Backups::discard);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Recovery cannot delete the oldest backups in {}: {}", root, Causes.of(e));
        }
    }

    /** A start that is retried for hours must not fill the disk with copies of one plain definition. */
    private static Optional<Path> same(Path root, VmId vm, String definition, Definition.Extras extras)
            throws IOException {
        if (extras.hasHistory() || !Files.isDirectory(root)) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> earlier = Files.newDirectoryStream(root, vm + "-*")) {
            for (Path directory : earlier) {
                Path xml = directory.resolve("definition.xml");
                if (Files.exists(xml)
                        && Files.readString(xml).equals(definition)
                        && Files.exists(directory.resolve("autostart")) == extras.autostart()
                        && !Files.exists(directory.resolve("memory.save"))) {
                    return Optional.of(directory);
                }
            }
        }
        return Optional.empty();
    }

    /** A saved image can be as large as the VM's memory, so it stays on its file system. */
    static void takeSavedImage(String name, Path directory) throws IOException {
        Path image = SAVED_IMAGES.resolve(name + ".save");
        try {
            DurableFiles.rename(image, directory.resolve("memory.save"));
        } catch (AtomicMoveNotSupportedException e) {
            DurableFiles.rename(image, Path.of(image + "." + directory.getFileName()));
        }
    }

    private static void write(Path directory, String kind, List<Definition.Snapshot> all) throws IOException {
        for (int i = 0; i < all.size(); i++) {
            Path file = directory.resolve("%s-%03d.xml".formatted(kind, i + 1));
            DurableFiles.write(file, all.get(i).xml(), DurableFiles.PRIVATE);
        }
    }

    /** Deletes an incomplete backup, which must not pass for a whole one. */
    private static void discard(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            LOG.warn("The backup in {} is incomplete or old, and cannot be deleted: {}", directory, Causes.of(e));
        }
    }
}
