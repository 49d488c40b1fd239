package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.S1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.StorageSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On a directory tree shaped like sysfs. */
class UnfitDevicesTest {
    @TempDir
    private Path sys;

    @ParameterizedTest
    @CsvSource({
        "drbd1000, use kind: etcd",
        "dm-0, DRBD device drbd1000",
        "rbd0, use kind: rados",
        "rbd0/rbd0p1, RBD image rbd0",
        "rbd1, fit",
        "sda, fit"
    })
    void judgesADeviceAndAFileSystemByWhatLiesBelow(String device, String verdict) throws IOException {
        Files.createSymbolicLink(made("devices/dm-0/slaves").resolve("drbd1000"), made("devices/drbd1000"));
        Files.createFile(made("devices/rbd0/rbd0p1").resolve("partition"));
        Files.writeString(made("bus/rbd/devices/0").resolve("features"), "0x000000000000003d\n");
        Files.writeString(made("bus/rbd/devices/1").resolve("features"), "0x0000000000000001\n");
        Files.createSymbolicLink(made("dev/block").resolve("250:7"), made("devices/" + device));
        Files.createSymbolicLink(made("class/block").resolve("null"), made("devices/" + device));
        Path mounts = Files.writeString(sys.resolve("mountinfo"), """
                30 1 0:40 / /srv/a\\040b rw - autofs systemd-1 rw
                31 30 250:7 / /srv/a\\040b rw - ocfs2 /dev/x rw
                """);
        UnfitDevices devices = new UnfitDevices(sys, mounts);

        assertThat(devices.whyUnfit(new StorageSpec(S1, "/dev/null", Optional.empty()))
                        .orElse("fit"))
                .contains(verdict);
        assertThat(devices.whyUnfit(new StorageSpec(S1, "/srv/a b/q", Optional.of("/srv/a b/")))
                        .orElse("fit"))
                .contains(verdict);
        assertThat(devices.whyUnfit(new StorageSpec(S1, "/srv/c/q", Optional.of("/srv/c"))))
                .isEmpty();
    }

    private Path made(String directory) throws IOException {
        return Files.createDirectories(sys.resolve(directory));
    }
}
