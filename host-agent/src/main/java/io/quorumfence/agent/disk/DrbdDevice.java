package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.config.CellConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/** A DRBD volume. It is never opened, because that can prevent a promotion on another host. */
final class DrbdDevice implements StorageKind {
    private static final String LINK = "S:drbd/by-res/";
    private static final DiskAnswer NOT_SHOWN = new DiskAnswer(ReadResult.UNKNOWN, "drbdsetup does not show its state");

    @Override
    public boolean holds(Disk disk) {
        return DrbdStatus.minor(disk.path()).isPresent();
    }

    @Override
    public List<String> ids(Disk disk) {
        return Disk.text(disk.host().root().resolve("run/udev/data/b" + disk.attribute("dev")))
                .lines()
                .filter(line -> line.startsWith(LINK))
                .map(line -> "drbd " + line.substring(LINK.length()))
                .limit(1)
                .toList();
    }

    @Override
    public void check(List<Disk> disks, DiskPrograms programs, ObjIntConsumer<DiskAnswer> answer) {
        Function<Disk, Optional<DrbdVolume>> volumes = volumes(programs);
        String version = version(disks);
        for (int i = 0; i < disks.size(); i++) {
            answer.accept(
                    volumes.apply(disks.get(i))
                            .map(volume -> volume.state(version))
                            .orElse(NOT_SHOWN),
                    i);
        }
    }

    @Override
    public Optional<String> activation(String id, String path) {
        return id.startsWith("drbd ")
                ? Optional.of(
                        "bring the DRBD resource up there, if need be without a disk (docs/reference/drbd.md#linstor)")
                : Optional.empty();
    }

    @Override
    public List<Disks.Advice> advice(List<Disk> disks, CellConfig cell, DiskPrograms programs) {
        return DrbdVolume.advice(
                disks.stream().map(volumes(programs)).flatMap(Optional::stream).toList(), version(disks));
    }

    private static Function<Disk, Optional<DrbdVolume>> volumes(DiskPrograms programs) {
        Map<String, DrbdOptions> options = DrbdOptions.parse(programs.output("drbdsetup", "show", "all"));
        DrbdStatus status = status(programs);
        String host = Disk.text(Path.of("/proc/sys/kernel/hostname"));
        return disk -> DrbdStatus.minor(disk.path())
                .flatMap(minor -> status.volume(minor)
                        .flatMap(volume -> Optional.ofNullable(options.get(volume.resource()))
                                .map(found -> new DrbdVolume(volume, status.of(minor), found, host))));
    }

    private static String version(List<Disk> disks) {
        return Disk.text(disks.get(0).host().root().resolve("sys/module/drbd/version"));
    }

    private static DrbdStatus status(DiskPrograms programs) {
        return DrbdStatus.parse(programs.output("drbdsetup", "events2", "--now", "all"));
    }
}
