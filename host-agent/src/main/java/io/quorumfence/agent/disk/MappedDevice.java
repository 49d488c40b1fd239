package io.quorumfence.agent.disk;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A VM disk on the device mapper, such as a multipath device or a logical volume. Hosts recognise it by its WWID, or by
 * its UUID and the disks below it.
 */
final class MappedDevice implements StorageKind {

    @Override
    public boolean holds(Disk disk) {
        return disk.deviceName().startsWith("dm-");
    }

    @Override
    public List<String> ids(Disk disk) {
        String uuid = disk.attribute("dm/uuid");
        if (uuid.startsWith("mpath-")) {
            return List.of("wwid " + uuid);
        }
        // Hosts that were cloned have volumes of the same UUID, so the disks below count too.
        List<List<String>> below = disk.below().stream().map(Disk::ids).toList();
        if (uuid.isEmpty() || below.isEmpty() || below.contains(List.of())) {
            return List.of();
        }
        return List.of(below.stream()
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", ", "mapped " + uuid + " on ", "")));
    }

    /** The command that an operator runs if the device has grown, but this host still sees its old size. */
    @Override
    public String refresh(Disk disk) {
        String uuid = disk.attribute("dm/uuid");
        String name = disk.attribute("dm/name");
        if (uuid.startsWith("mpath-")) {
            return "run there: for p in /sys/block/" + disk.deviceName()
                    + "/slaves/*; do echo 1 >$p/device/rescan; done; multipathd resize map " + name;
        }
        return uuid.startsWith("LVM-")
                ? "run there: lvchange --refresh /dev/mapper/" + name
                : StorageKind.super.refresh(disk);
    }

    @Override
    public Optional<String> activation(String id, String path) {
        return id.startsWith("mapped LVM-")
                ? Optional.of("if the volume is inactive, run there: lvchange -ay " + path)
                : Optional.empty();
    }
}
