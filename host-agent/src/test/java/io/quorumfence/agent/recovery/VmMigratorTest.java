package io.quorumfence.agent.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.MigrationRoute;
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
        return new Migrate(new VmId(new UUID(1, 1)), new HostId(host), Transport.SSH, "", false);
    }

    @Test
    void migratesOnlyToTheAddressOfAMember() throws IOException {
        assertThat(new MigrationRoute(Transport.SSH, false).uri(new HostId("h2"), VmMigrator.address(PEERS, to("h2"))))
                .startsWith("qemu+ssh://[::1]/system");
        assertThatThrownBy(() -> VmMigrator.address(PEERS, to("stranger")))
                .hasMessageContaining("has no address of stranger");
    }
}
