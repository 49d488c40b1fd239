package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Keeps what recovery removes from libvirt, one directory each time. Calls block. */
record Backups(Path root) {
    private static final Path SAVED_IMAGES = Path.of("/var/lib/libvirt/qemu/save");

    /** Returns the directory. Snapshots and checkpoints are numbered in the order in which to define them. */
    Path keep(VmId vm, String definition, Definition.Extras extras) throws IOException {
        Optional<Path> same = same(vm, definition, extras);
        if (same.isPresent()) {
            return same.get();
        }
        String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString().replace(":", "");
        Path directory = PrivateFiles.directory(root.resolve(vm + "-" + time));
        PrivateFiles.write(directory.resolve("definition.xml"), definition.getBytes(StandardCharsets.UTF_8));
        if (extras.autostart()) {
            PrivateFiles.write(directory.resolve("autostart"), new byte[0]);
        }
        write(directory, "snapshot", extras.snapshots());
        write(directory, "checkpoint", extras.checkpoints());
        PrivateFiles.force(directory);
        PrivateFiles.force(root);
        return directory;
    }

    /** A start that is retried for hours must not fill the disk with copies of one plain definition. */
    private Optional<Path> same(VmId vm, String definition, Definition.Extras extras) throws IOException {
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
            Files.move(image, directory.resolve("memory.save"), StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            Files.move(image, Path.of(image + "." + directory.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static void write(Path directory, String kind, List<Definition.Snapshot> all) throws IOException {
        for (int i = 0; i < all.size(); i++) {
            PrivateFiles.write(
                    directory.resolve("%s-%03d.xml".formatted(kind, i + 1)),
                    all.get(i).xml().getBytes(StandardCharsets.UTF_8));
        }
    }
}
