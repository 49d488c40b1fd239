package io.quorumfence.agent.doctor;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.host.Mounts.Mount;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges the mounts of quorum storages and VM disks from the kernel's table, without touching a mount. */
final class MountChecks {
    private MountChecks() {}

    static List<Finding> ofHost(CellConfig cell, Optional<StatusMessage> status) throws IOException {
        List<Path> open = new ArrayList<>();
        status.ifPresent(page -> page.vms().stream()
                .flatMap(vm -> Stream.ofNullable(vm.pid()))
                .forEach(pid -> open.addAll(openFiles(pid))));
        return of(cell, Mounts.read(), open);
    }

    static List<Finding> of(CellConfig cell, Mounts mounts, List<Path> vmFiles) {
        List<Finding> findings = new ArrayList<>();
        for (StorageSpec storage : cell.storages()) {
            storage.mount()
                    .map(Path::of)
                    .flatMap(point -> quorum(cell, point, mounts.at(point).orElse(null)))
                    .ifPresent(findings::add);
        }
        for (Mount mount : mounts.all().stream().distinct().toList()) {
            if (mount.type().startsWith("nfs")
                    && mounts.covering(mount.point()).equals(mount)
                    && vmFiles.stream().anyMatch(file -> file.startsWith(mount.point()))) {
                vmDisks(cell, mount, findings);
            }
        }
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

    private static void vmDisks(CellConfig cell, Mount mount, List<Finding> findings) {
        if (mount.keepsLocksOfDeadHosts()) {
            findings.add(Finding.warn(
                    "mounts",
                    mount.point() + " holds VM disks on NFSv3, where a dead host keeps its image locks until it boots",
                    "mount it with vers=4, or with nolock once every hook enforces"));
        }
        if (mount.options().contains("hard") && cell.endsVmsOfLostStorages()) {
            findings.add(Finding.note(
                    "mounts",
                    mount.point() + " is a hard mount, so selfFence.scope: lost-storage cannot stop its VMs",
                    "mount it with softerr"));
        }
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
