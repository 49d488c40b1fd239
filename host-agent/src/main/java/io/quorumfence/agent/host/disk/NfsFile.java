package io.quorumfence.agent.host.disk;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.CellConfig;
import java.util.ArrayList;
import java.util.List;

/** A file on an NFS server. */
final class NfsFile implements StorageKind {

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
        if (mount.options().contains("hard") && cell.endsVmsOfLostStorages()) {
            all.add(new Disks.Advice(
                    false,
                    mount.point() + " is a hard mount, so selfFence.scope: lost-storage cannot stop its VMs",
                    "mount it with softerr"));
        }
        return all;
    }
}
