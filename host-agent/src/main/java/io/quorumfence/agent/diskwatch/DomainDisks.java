package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.disk.LibRbd;
import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.DiskSource.Kind;
import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The disks in a VM's live definition, as the disk watch needs them to check images and to attribute I/O errors.
 *
 * @param targets the disks' names by the aliases that libvirt's events use
 * @param devices by the disks' names
 */
record DomainDisks(RunningVm vm, Map<String, String> targets, Map<String, GuestWrites.Device> devices) {
    /**
     * What the definition does not say.
     *
     * @param paths describes the image at a path, given whether the VM writes it
     */
    record Host(DomainDisk.Volumes volumes, BiFunction<String, Boolean, DiskSource> paths) {}

    static DomainDisks read(VmId vm, long run, String xml, Host host) throws IOException {
        DomainDefinition domain = DomainDefinition.parse(xml);
        List<RunningVm.Disk> disks = new ArrayList<>();
        Map<String, String> targets = new HashMap<>();
        Map<String, GuestWrites.Device> devices = new HashMap<>();
        for (DomainDisk disk : domain.fixedDisks()) {
            List<DiskSource> chain = disk.chain().stream()
                    .map(image -> source(image, disk.writes(image), host))
                    .toList();
            disks.add(new RunningVm.Disk(disk.target(), chain, disk.job().isPresent()));
            targets.put(disk.alias(), disk.target());
            devices.put(disk.target(), device(vm, disk, host));
        }
        return new DomainDisks(
                new RunningVm(vm, run, domain.name(), domain.memoryMiB(), RunningVm.Pause.NONE, disks),
                targets,
                devices);
    }

    private static GuestWrites.Device device(VmId vm, DomainDisk disk, Host host) {
        String virtio = switch (Xml.attribute(disk.xml(), "target", "bus")) {
            case "virtio" -> disk.alias();
            case "scsi" -> "scsi" + Xml.attribute(disk.xml(), "address", "controller");
            default -> "";
        };
        boolean mayGrow = !Xml.attribute(disk.xml(), "driver", "type").equals("raw")
                && disk.chain().stream()
                        .limit(1)
                        .anyMatch(image -> image.type().equals("block")
                                || image.hostPath(host.volumes()).orElse("").startsWith("/dev/"));
        return new GuestWrites.Device(vm, disk.target(), virtio, !mayGrow);
    }

    /** The image at this path, if its ids are known. */
    Optional<DiskSource> shared(String path, boolean isWritten) {
        return vm.disks().stream()
                .flatMap(disk -> disk.chain().stream())
                .filter(source -> source.name().equals(path) && source.written() == isWritten)
                .filter(source -> !source.ids().isEmpty())
                .findFirst();
    }

    private static DiskSource source(DomainDisk.Image image, boolean isWritten, Host host) {
        if (image.protocol().equals("rbd")) {
            return rbd(image, isWritten);
        }
        String name = image.name() + image.volume();
        // The watch reads a block of each image, which a directory does not have.
        return image.hostPath(host.volumes())
                .filter(path -> !image.type().equals("dir"))
                .map(path -> host.paths().apply(path, isWritten))
                .orElse(new DiskSource(Kind.OTHER, name.isEmpty() ? image.type() : name, List.of(), isWritten, null));
    }

    /** The definition travels with the VM, so the same words name the same image on every host. */
    private static DiskSource rbd(DomainDisk.Image image, boolean isWritten) {
        return new DiskSource(Kind.RBD, image.name(), List.of("rbd " + image.name()), isWritten, LibRbd.login(image));
    }
}
