package io.quorumfence.agent.disk;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A VM disk on a Ceph image that the kernel has mapped. Hosts recognise it by its cluster, pool and image. */
final class KernelRbd implements StorageKind {

    @Override
    public boolean holds(Disk disk) {
        return disk.deviceName().startsWith("rbd");
    }

    @Override
    public List<String> ids(Disk disk) {
        Path image = disk.host().root().resolve(disk.deviceName().replace("rbd", "sys/devices/rbd/"));
        List<String> words = Stream.of("cluster_fsid", "pool_id", "image_id", "current_snap")
                .map(name -> Disk.text(image.resolve(name)))
                .toList();
        return words.contains("") ? List.of() : List.of("krbd " + String.join(" ", words));
    }
}
