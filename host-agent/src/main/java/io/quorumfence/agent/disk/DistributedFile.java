package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.host.Mounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A VM disk on CephFS, Gluster or the like. Any of several servers offers it, so hosts also compare its inode. */
final class DistributedFile implements StorageKind {
    private static final Set<String> TYPES = Set.of(
            "ceph",
            "fuse.ceph-fuse",
            "fuse.glusterfs",
            "gpfs",
            "lustre",
            "beegfs",
            "fuse.mfs",
            "fuse.juicefs",
            "wekafs");

    @Override
    public boolean holds(Disk disk) {
        return TYPES.contains(disk.mount().type());
    }

    /** A CephFS client that was evicted is denied everything until it mounts again. */
    @Override
    public DiskAnswer understand(Disk disk, String line) {
        return disk.mount().type().equals("ceph") && line.equals("unknown Permission denied")
                ? new DiskAnswer(ReadResult.FAILED, "CephFS denies access, as it does after it has evicted a client")
                : DiskAnswer.parse(line);
    }

    @Override
    public List<String> ids(Disk disk) {
        Mounts.Mount mount = disk.mount();
        FileLooks.Look file = disk.look();
        List<String> ids = new ArrayList<>(PlainFile.exports(disk));
        if (file == null) {
            ids.add(mount.type() + " " + mount.source() + " " + mount.inside(disk.path()));
        } else {
            // Only Ceph's kernel client shows an id of the cluster.
            String cluster = mount.type().equals("ceph") ? file.fileSystem() : "";
            ids.add(mount.type() + " " + cluster + " inode " + file.inode() + " "
                    + disk.path().getFileName());
        }
        return ids;
    }
}
