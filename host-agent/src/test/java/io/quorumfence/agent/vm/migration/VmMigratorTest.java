package io.quorumfence.agent.vm.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Transport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** An order names a member, and never an address. */
class VmMigratorTest {
    private static final Map<HostId, List<PeerSettings.Door>> PEERS =
            Map.of(new HostId("h2"), List.of(new PeerSettings.Door(new PlaneId("a"), "::1")));

    private static Migrate to(String host) {
        return new Migrate(new VmId(new UUID(1, 1)), new HostId(host), Transport.SSH, "", false, null);
    }

    @Test
    void migratesOnlyToTheAddressOfAMember() throws IOException {
        assertThat(new MigrationRoute(Transport.SSH, false)
                        .uri(new HostId("h2"), new MigrationNetwork(PEERS, any -> true).address(to("h2"))))
                .startsWith("qemu+ssh://[::1]/system");
        assertThatThrownBy(() -> new MigrationNetwork(PEERS, any -> true).address(to("stranger")))
                .hasMessageContaining("has no address of stranger");
    }

    @Test
    void takesAnotherNetworkOnlyIfTheOrderedOneFailsAndThatOneWorks() throws IOException {
        var peers = Map.of(
                new HostId("h2"),
                List.of(
                        new PeerSettings.Door(new PlaneId("a"), "127.0.1.2"),
                        new PeerSettings.Door(new PlaneId("b"), "127.0.2.2")));
        Migrate onB = new Migrate(new VmId(new UUID(1, 1)), new HostId("h2"), Transport.TLS, "b", false, null);

        assertThat(new MigrationNetwork(peers, any -> true).address(onB)).isEqualTo("127.0.2.2");
        assertThat(new MigrationNetwork(peers, "127.0.1.2"::equals).address(onB))
                .isEqualTo("127.0.1.2");
        assertThat(new MigrationNetwork(peers, "127.0.2.2"::equals).address(to("h2")))
                .isEqualTo("127.0.2.2");
        assertThat(new MigrationNetwork(peers, any -> false).address(onB)).isEqualTo("127.0.2.2");
    }
}
