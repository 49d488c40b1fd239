package io.quorumfence.agent.disk;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.CellConfig;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** A VM disk in a file on NFS, known by its server and path. Warns of the settings that hinder a failover. */
final class NfsFile implements StorageKind {
    private static final String NO_OWNERS = "set dynamic_ownership = 0 and remember_owner = 0 in /etc/libvirt/qemu.conf"
            + " (docs/reference/nfs.md#a-host-loses-its-path-to-the-server)";

    @Override
    public boolean holds(Disk disk) {
        return disk.mount().type().startsWith("nfs");
    }

    @Override
    public List<String> ids(Disk disk) {
        return PlainFile.exports(disk);
    }

    @Override
    public List<Disks.Advice> advice(Disk disk, CellConfig cell, DiskPrograms programs) {
        Mounts.Mount mount = disk.mount();
        List<Disks.Advice> all = new ArrayList<>();
        if (mount.keepsLocksOfDeadHosts()) {
            all.add(new Disks.Advice(
                    true,
                    mount.point() + " holds VM disks on NFSv3, where a dead host keeps its image locks until it boots",
                    "mount it with vers=4, or with nolock once every hook enforces"));
        }
        if (mount.leasesLocks()) {
            all.add(lostLocks(mount, cell));
        }
        // ZStack replaces qemu.conf whenever it deploys its agent.
        boolean isZStacks = Files.isDirectory(disk.host().root().resolve("var/lib/zstack/virtualenv/kvm"));
        boolean isSoft = mount.options().contains("soft") || mount.options().contains("softerr");
        if (isSoft && cell.endsVmsOfLostStorages() && changesOwners(disk)) {
            all.add(new Disks.Advice(
                    true,
                    "libvirt changes the owners of the disks on " + mount.point()
                            + ", so a VM that is stopped for a lost path can stay down until the path returns",
                    isZStacks ? "use a hard mount, because ZStack overwrites the setting against it" : NO_OWNERS));
        }
        return all;
    }

    /** libvirt then touches each disk of a VM that has ended, and lists no VMs until that is done. */
    private static boolean changesOwners(Disk disk) {
        List<String> lines = Disk.text(disk.host().root().resolve("etc/libvirt/qemu.conf"))
                .lines()
                .map(line -> line.replaceAll("#.*|\\s", ""))
                .toList();
        return !lines.containsAll(List.of("dynamic_ownership=0", "remember_owner=0"));
    }

    private static Disks.Advice lostLocks(Mounts.Mount mount, CellConfig cell) {
        boolean restarts = cell.endsVmsOfLostStorages();
        return new Disks.Advice(
                !restarts,
                mount.point() + " holds VM disks on NFSv4, where an outage longer than the server's lease can cost"
                        + " qemu its locks; the guest then gets disk errors until it is restarted",
                (restarts ? "give the storage network a second link" : "set selfFence.scope: lost-storage")
                        + " (docs/reference/nfs.md#lost-locks)");
    }
}
