package io.quorumfence.agent.disk;

import io.quorumfence.config.CellConfig;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/**
 * One kind of storage for VM disks: how to tell that two hosts see the same disk, and how to check that it works. A new
 * kind is a class and its place in {@link #ALL}.
 */
interface StorageKind {
    /** A disk belongs to the first kind that holds it. */
    List<StorageKind> ALL = List.of(
            new Partition(),
            new MappedDevice(),
            new KernelRbd(),
            new DrbdDevice(),
            new Lun(),
            new SharedDiskFile(),
            new DistributedFile(),
            new NfsFile(),
            new PlainFile());

    boolean holds(Disk disk);

    /** What is the same on every host that shares the disk; empty for a local one. Must not touch the disk. */
    List<String> ids(Disk disk);

    /** Answers once for each disk, by its index, as soon as its own check ends. Blocks until all have ended. */
    default void check(List<Disk> disks, DiskPrograms programs, ObjIntConsumer<DiskAnswer> answer) {
        programs.readFirstBlocks(
                disks,
                (state, i) -> answer.accept(
                        new DiskAnswer(
                                state.result(), state.whyNot(), disks.get(i).size()),
                        i));
    }

    /** What a line of {@code qf-lane --look} says about this disk. */
    default DiskAnswer understand(Disk disk, String line) {
        return DiskAnswer.parse(line);
    }

    /** The advice for an operator if the device has grown, but this host still sees its old size. Nothing is run. */
    default String refresh(Disk disk) {
        return "make that host read its new size";
    }

    /** The advice for an operator if a host lacks the disk with this id; empty for an id of another kind. */
    default Optional<String> activation(String id, String path) {
        return Optional.empty();
    }

    /** The settings of this disk's storage that hinder a failover. May run programs. */
    default List<Disks.Advice> advice(Disk disk, CellConfig cell, DiskPrograms programs) {
        return List.of();
    }

    /** The same for one or more disks, with each advice once. */
    default List<Disks.Advice> advice(List<Disk> disks, CellConfig cell, DiskPrograms programs) {
        return disks.stream()
                .flatMap(disk -> advice(disk, cell, programs).stream())
                .distinct()
                .toList();
    }
}
