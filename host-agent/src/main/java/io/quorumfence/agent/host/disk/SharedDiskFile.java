package io.quorumfence.agent.host.disk;

import java.util.List;
import java.util.Set;

/** A file of a cluster file system on a shared disk. */
final class SharedDiskFile implements StorageKind {

    @Override
    public boolean holds(Disk disk) {
        return Set.of("gfs2", "ocfs2").contains(disk.mount().type());
    }

    @Override
    public List<String> ids(Disk disk) {
        return disk.host().device(disk.mount().device()).ids().stream()
                .map(id -> id + " " + disk.mount().inside(disk.path()))
                .toList();
    }
}
