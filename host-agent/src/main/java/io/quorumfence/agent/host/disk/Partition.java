package io.quorumfence.agent.host.disk;

import java.util.List;

/** A partition of a block device. */
final class Partition implements StorageKind {

    @Override
    public boolean holds(Disk disk) {
        return !disk.attribute("partition").isEmpty();
    }

    @Override
    public List<String> ids(Disk disk) {
        return disk.below().stream()
                .flatMap(whole -> whole.ids().stream())
                .map(id -> id + " partition " + disk.attribute("partition"))
                .toList();
    }
}
