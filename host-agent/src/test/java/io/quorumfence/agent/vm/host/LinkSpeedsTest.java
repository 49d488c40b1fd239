package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkSpeedsTest {
    @TempDir
    Path sysfs;

    private void device(String name, String speed, String... files) throws IOException {
        Path device = Files.createDirectory(sysfs.resolve(name));
        Files.writeString(device.resolve("speed"), speed + "\n");
        for (String file : files) {
            Files.createFile(device.resolve(file));
        }
    }

    @Test
    void aBridgeHasTheSpeedOfItsCardAndNotOfAGuestsTapOrABond() throws IOException {
        device("br0", "10000", "lower_vnet0", "lower_bond0");
        device("vnet0", "10000");
        device("bond0", "2000", "lower_eth0", "lower_eth1");
        device("eth0", "1000", "device");
        device("eth1", "1000", "device");
        assertThat(LinkSpeeds.of(sysfs, "br0")).contains(1_000L);
    }

    @Test
    void aCardThatDoesNotTellHasNoSpeed() throws IOException {
        device("virtio0", "-1", "device");
        assertThat(LinkSpeeds.of(sysfs, "virtio0")).isEmpty();
        assertThat(LinkSpeeds.of(sysfs, "gone")).isEmpty();
        assertThat(LinkSpeeds.towards("127.0.0.1")).isEmpty();
    }
}
