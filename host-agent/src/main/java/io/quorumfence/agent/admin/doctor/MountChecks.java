package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.host.Mounts.Mount;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.wire.api.StatusMessage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds for {@code qf doctor} the mounts of quorum storages and the shared VM disks that could hinder a failover. */
final class MountChecks {
    private MountChecks() {}

    static List<Finding> ofHost(CellConfig cell, Optional<StatusMessage> status) throws IOException {
        List<Path> open = new ArrayList<>();
        status.ifPresent(page -> page.vms().stream()
                .flatMap(vm -> Stream.ofNullable(vm.pid()))
                .forEach(pid -> open.addAll(openFiles(pid))));
        Identities host = Identities.read();
        List<String> shared = open.stream()
                .filter(Path::isAbsolute)
                .map(Path::toString)
                .filter(path -> !host.byPlace(path).isEmpty())
                .toList();
        return Stream.of(
                        of(cell, host.mounts(), open),
                        atBoot(cell, host.mounts(), Path.of("/")),
                        states(new Disks(), shared))
                .flatMap(List::stream)
                .toList();
    }

    static List<Finding> states(Disks disks, List<String> paths) throws IOException {
        List<Finding> findings = new ArrayList<>();
        new TreeMap<>(disks.await(paths, work -> Threads.start("disk-access", work))).forEach((path, state) -> {
            if (!state.isUsable()) {
                findings.add(Finding.warn(
                        "disk-access",
                        "this host cannot use " + path + ": " + state.whyNot(),
                        "repair its storage, or this host's way to it"));
            }
        });
        return Finding.orOk(findings, "disk-access", "no shared disk of a running VM fails or hangs");
    }

    static List<Finding> of(CellConfig cell, Mounts mounts, List<Path> vmFiles) {
        List<Finding> findings = new ArrayList<>();
        for (StorageSpec storage : cell.storages()) {
            storage.mount()
                    .map(Path::of)
                    .flatMap(point -> quorum(cell, point, mounts.at(point).orElse(null)))
                    .ifPresent(findings::add);
        }
        List<String> paths =
                vmFiles.stream().filter(Path::isAbsolute).map(Path::toString).toList();
        new Disks()
                .advice(new Identities(mounts), paths, cell)
                .forEach(advice -> findings.add(new Finding(
                        advice.isSerious() ? Finding.Level.WARN : Finding.Level.NOTE,
                        "mounts",
                        advice.text(),
                        advice.remedy())));
        return Finding.orOk(findings, "mounts", "the options suit the quorum storages and the disks of running VMs");
    }

    private static Optional<Finding> quorum(CellConfig cell, Path point, @Nullable Mount mount) {
        if (mount == null) {
            return Optional.of(Finding.warn(
                    "mounts", point + " is not in the mount table", "mount it, and list it in /etc/fstab"));
        }
        if (mount.options().contains("ro")) {
            return Optional.of(Finding.fail("mounts", point + " is read-only", "mount it with rw"));
        }
        if (mount.isLocal() && cell.members().size() > 1) {
            return Optional.of(Finding.warn(
                    "mounts",
                    point + " is " + mount.type() + ", which only one host may mount; it fails together with that host",
                    "use a network file system or a raw shared device"));
        }
        return Optional.empty();
    }

    /** A cloud mounts its pools only after the host is back in service, which needs the quorum storages first. */
    static List<Finding> atBoot(CellConfig cell, Mounts mounts, Path root) throws IOException {
        List<Finding> findings = new ArrayList<>();
        for (StorageSpec storage : cell.storages()) {
            Optional<Mount> mount = storage.mount().map(Path::of).flatMap(mounts::at);
            if (mount.isPresent() && !BootMounts.restores(root, mount.get().point(), mounts)) {
                findings.add(Finding.warn(
                        "mounts",
                        "neither /etc/fstab nor a systemd unit mounts "
                                + mount.get().point() + " at boot, so this host may be unable to rejoin after a reboot",
                        "list it in /etc/fstab, and use no mount that libvirt or your cloud manages"));
            }
        }
        return findings;
    }

    private static List<Path> openFiles(long pid) {
        List<Path> files = new ArrayList<>();
        for (File descriptor : Objects.requireNonNullElse(new File("/proc/" + pid + "/fd").listFiles(), new File[0])) {
            try {
                files.add(Files.readSymbolicLink(descriptor.toPath()));
            } catch (IOException e) {
                // The VM has closed it since it was listed.
            }
        }
        return files;
    }
}
