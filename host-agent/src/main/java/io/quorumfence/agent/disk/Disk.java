package io.quorumfence.agent.disk;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file or a block device of this host, as a {@link StorageKind} needs it to tell whether another host sees the same
 * VM disk, and whether it works. Its methods read sysfs and never the disk.
 *
 * @param path without the symbolic links that could be followed
 * @param device its directory in sysfs; null for a file
 * @param look what its file system said about it; null if that was not asked
 * @param host where the disks below it are found
 */
record Disk(Path path, Mounts.Mount mount, @Nullable Path device, FileLooks.@Nullable Look look, Identities host) {
    StorageKind kind() {
        return StorageKind.ALL.stream()
                .filter(kind -> kind.holds(this))
                .findFirst()
                .orElseThrow();
    }

    List<String> ids() {
        return kind().ids(this);
    }

    /** The kernel's name of a device, such as {@code dm-3}; empty for a file. */
    String deviceName() {
        return device == null ? "" : String.valueOf(device.getFileName());
    }

    /** Empty for a file, and if the device has no such attribute in sysfs. */
    String attribute(String name) {
        return device == null ? "" : text(device.resolve(name));
    }

    /** Empty for a file, whose size its file system keeps current. */
    Map<VolumeFact, String> size() {
        String sectors = attribute("size");
        return sectors.matches("[1-9]\\d*")
                ? Map.of(
                        VolumeFact.SIZE,
                        Long.toString(512 * Long.parseLong(sectors)),
                        VolumeFact.REFRESH,
                        kind().refresh(this))
                : Map.of();
    }

    /** The disk of a partition, or the disks of a mapped device. Empty if they are not known. */
    List<Disk> below() {
        if (device == null) {
            return List.of();
        }
        try (Stream<Path> lower = attribute("partition").isEmpty()
                ? Files.list(device.resolve("slaves"))
                : Stream.of(device.resolve(".."))) {
            return lower.map(host::inSysfs).toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Empty if the file cannot be read. */
    static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
