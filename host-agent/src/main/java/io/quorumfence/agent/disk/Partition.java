package io.quorumfence.agent.disk;

import java.util.List;

/** A VM disk on a partition. Hosts recognise it by its number and the ids of the whole device. */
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
