package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a copy of the files that the kernel shows in /sys/class/net. */
class UplinksTest {
    /** Printed by ovs-vsctl 3.1. */
    private static final String OVS = """
            e2f438b3-dd51-4320-a7c6-c956b56d24a8
                Bridge private
                    Port vnet2
                        Interface vnet2
                    Port private
                        Interface private
                            type: internal
                Bridge ovs0
                    Port bond0
                        Interface eth1
                        Interface eth0
                    Port ovs0
                        Interface ovs0
                            type: internal
                    Port vlan10
                        tag: 10
                        Interface vlan10
                            type: internal
                    Port vnet1
                        Interface vnet1
                Bridge br-int
                    Port to-ex
                        Interface to-ex
                            type: patch
                            options: {peer=x}
                    Port br-int
                        Interface br-int
                            type: internal
                    Port eth2.5
                        Interface eth2.5
            """;

    @TempDir
    Path sysfs;

    private String shown = OVS;

    /** @param marks the other files and links in its directory */
    private void device(String name, int carrier, String... marks) throws IOException {
        Path home = Files.createDirectories(sysfs.resolve(name));
        Files.writeString(home.resolve("carrier"), carrier + "\n");
        Files.writeString(home.resolve("flags"), "0x1003\n");
        for (String mark : marks) {
            Files.writeString(home.resolve(mark), "");
        }
    }

    private Optional<String> dead(String... devices) {
        return Optional.ofNullable(new Uplinks(sysfs, () -> shown)
                .dead(Map.of("n", List.of(devices)))
                .get("n"));
    }

    @Test
    void aBridgeOverAVlanOverABondWorksWhileOneCardDoes() throws IOException {
        device("eth0", 0, "device");
        device("eth1", 1, "device");
        device("bond0", 1, "lower_eth0", "lower_eth1");
        device("bond0.5", 1, "lower_bond0");
        device("vnet0", 1, "tun_flags");
        device("container", 1);
        device("br0", 1, "bridge", "lower_bond0.5", "lower_vnet0", "lower_container");
        assertThat(dead("br0")).contains("");
        assertThat(new Uplinks(sysfs, () -> "").exit("br0")).contains("bond0 (eth0, eth1)");

        device("bond0", 0);
        assertThat(dead("br0")).as("too few links for the bond").contains("bond0");

        device("bond0", 1);
        Files.delete(sysfs.resolve("eth1/carrier"));
        assertThat(dead("br0")).as("a bond without link monitoring").contains("eth0, eth1");
    }

    @Test
    void aBridgeWithoutAnUplinkIsNotJudged() throws IOException {
        device("virbr0-nic", 0, "tun_flags");
        device("dummy0", 0);
        Files.writeString(sysfs.resolve("dummy0/flags"), "0x82\n");
        device("virbr0", 0, "bridge", "lower_virbr0-nic", "lower_dummy0");
        device("virbr0.5", 0, "lower_virbr0");
        device("empty", 0, "bridge");

        assertThat(dead("virbr0", "virbr0.5", "empty", "unknown")).isEmpty();
    }

    @Test
    void aDeviceThatIsRemovedIsNoFault() throws IOException {
        device("eth0", 1, "device");
        Uplinks uplinks = new Uplinks(sysfs, () -> "");
        uplinks.dead(Map.of("n", List.of("eth0")));
        Files.move(sysfs.resolve("eth0"), sysfs.resolve("renamed"));

        assertThat(uplinks.dead(Map.of("n", List.of("eth0")))).containsEntry("n", "");
    }

    @Test
    void openVSwitchIsJudgedByItsCardsUnlessItHasAnotherWayOut() throws IOException {
        for (String internal : List.of("ovs-system", "ovs0", "vlan10", "br-int", "private")) {
            device(internal, 0);
        }
        device("eth0", 0, "device");
        device("eth1", 1, "device");
        device("eth2.5", 0, "lower_eth0");
        device("vnet1", 1, "tun_flags");
        device("vnet2", 1, "tun_flags");
        assertThat(dead("ovs0")).contains("");
        assertThat(new Uplinks(sysfs, () -> OVS).exit("vlan10")).contains("Open vSwitch (eth0, eth1)");

        device("eth1", 0);
        assertThat(dead("vlan10")).contains("eth0, eth1");
        assertThat(dead("br-int", "private")).isEmpty();
        assertThat(new Uplinks(sysfs, () -> OVS).inUse()).containsExactly("ovs0", "private");

        shown = "";
        assertThat(dead("ovs0")).as("ovs-vsctl fails").isEmpty();
    }

    @Test
    void tapDevicesShowWhatIsInUse() throws IOException {
        device("vnet0", 1, "tun_flags");
        Files.createSymbolicLink(sysfs.resolve("vnet0/master"), Path.of("../br0"));
        device("vpn", 1, "tun_flags");
        device("macvtap0", 1, "macvtap", "lower_eth3");

        assertThat(new Uplinks(sysfs, () -> "").inUse()).containsExactly("br0", "eth3");
    }

    @Test
    void aLibvirtNetworkUsesItsBridgeOrItsPool() throws IOException {
        assertThat(LibvirtGuests.devices(Xml.parse("<network><forward mode='nat' dev='eth0'><interface dev='eth0'/>"
                        + "</forward><bridge name='virbr0'/></network>")))
                .containsExactly("virbr0");
        assertThat(LibvirtGuests.devices(Xml.parse("<network><forward mode='bridge'><interface dev='eth0'/>"
                        + "<interface dev='eth1'/></forward></network>")))
                .containsExactly("eth0", "eth1");
    }
}
