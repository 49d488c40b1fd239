package io.quorumfence.agent.disk;

import java.util.List;
import java.util.Set;

/** A VM disk in a file on GFS2 or OCFS2. Hosts recognise it by its path and the ids of the shared device. */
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
