package io.quorumfence.agent.disk;

import java.util.List;
import java.util.stream.Stream;

/** A VM disk on any other block device, such as a SCSI LUN or an NVMe namespace. Hosts recognise it by its WWID. */
final class Lun implements StorageKind {

    @Override
    public boolean holds(Disk disk) {
        return disk.device() != null;
    }

    @Override
    public List<String> ids(Disk disk) {
        // An emulated disk has the same made-up id in every virtual host.
        return Stream.of("wwid", "device/wwid")
                .map(disk::attribute)
                .filter(wwid -> !wwid.isEmpty() && !wwid.contains("QEMU") && !wwid.contains("VBOX"))
                .map(wwid -> "wwid " + wwid)
                .limit(1)
                .toList();
    }

    @Override
    public String refresh(Disk disk) {
        return disk.deviceName().startsWith("sd")
                ? "run there: echo 1 >/sys/block/" + disk.deviceName() + "/device/rescan"
                : StorageKind.super.refresh(disk);
    }
}
