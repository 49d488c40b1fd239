package io.quorumfence.agent.recovery.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names a block device by what is the same on every host that has it. It reads sysfs and udev's database, and never
 * the device.
 *
 * @param root the directory that holds {@code sys} and {@code run}
 */
record BlockDevices(Path root) {
    static final BlockDevices OF_HOST = new BlockDevices(Path.of("/"));

    private static final String DRBD_LINK = "S:drbd/by-res/";

    /** @param device major and minor number, such as {@code 8:16} */
    Optional<String> id(String device) {
        return id(root.resolve("sys/dev/block").resolve(device));
    }

    private Optional<String> id(Path link) {
        try {
            Path device = link.toRealPath();
            String name = String.valueOf(device.getFileName());
            String partition = read(device.resolve("partition"));
            if (!partition.isEmpty()) {
                return id(device.resolve("..")).map(disk -> disk + " partition " + partition);
            }
            if (name.startsWith("dm-")) {
                return mapped(device);
            }
            if (name.startsWith("rbd")) {
                return rbd(root.resolve("sys/devices/rbd").resolve(name.substring("rbd".length())));
            }
            return name.startsWith("drbd") ? drbd(device) : wwid(device);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Hosts that were cloned have volumes of the same UUID, so the disks below count too. */
    private Optional<String> mapped(Path device) throws IOException {
        String uuid = read(device.resolve("dm/uuid"));
        if (uuid.startsWith("mpath-")) {
            return Optional.of("wwid " + uuid);
        }
        List<Optional<String>> below;
        try (Stream<Path> slaves = Files.list(device.resolve("slaves"))) {
            below = slaves.map(this::id).toList();
        }
        if (uuid.isEmpty() || below.isEmpty() || below.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        return Optional.of(below.stream()
                .flatMap(Optional::stream)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", ", "mapped " + uuid + " on ", "")));
    }

    private static Optional<String> rbd(Path image) {
        List<String> words = Stream.of("cluster_fsid", "pool_id", "image_id", "current_snap")
                .map(name -> read(image.resolve(name)))
                .toList();
        return words.contains("") ? Optional.empty() : Optional.of("krbd " + String.join(" ", words));
    }

    private Optional<String> drbd(Path device) {
        return read(root.resolve("run/udev/data/b" + read(device.resolve("dev"))))
                .lines()
                .filter(line -> line.startsWith(DRBD_LINK))
                .map(line -> "drbd " + line.substring(DRBD_LINK.length()))
                .findFirst();
    }

    /** An emulated disk has the same made-up id in every virtual host. */
    private static Optional<String> wwid(Path device) {
        return Stream.of("wwid", "device/wwid")
                .map(name -> read(device.resolve(name)))
                .filter(wwid -> !wwid.isEmpty() && !wwid.contains("QEMU") && !wwid.contains("VBOX"))
                .map(wwid -> "wwid " + wwid)
                .findFirst();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
