package io.quorumfence.agent.vm.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor.Description;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FirmwareHistoryTest {

    private static final VmId VM = new VmId(new UUID(0, 1));

    private final FirmwareHistory history = new FirmwareHistory(new HostId("h1"), new UUID(1, 1), new Catalog());

    private static List<Definition.SealedFile> files(int state) {
        return List.of(new Definition.SealedFile("/nvram", "state " + state));
    }

    private static Description with(int state, long dateNs) {
        return new Description(
                new Definition("", "", false, new Definition.Extras(false, files(state), List.of(), List.of(), false)),
                VmProfile.plain("vm", 1),
                List.of(),
                "",
                "",
                Set.of(),
                List.of(new WatchedFile(WatchedFile.Kind.FIRMWARE, dateNs, "/nvram")));
    }

    @Test
    void knowsAForgottenStateByItsDate() {
        assertThat(history.accepts(VM, with(0, 0), files(0))).isTrue();
        for (int state = 1; state <= 100; state++) {
            assertThat(history.accepts(VM, with(state, state), files(state - 1)))
                    .isTrue();
        }

        assertThat(history.accepts(VM, with(1, 1), files(100)))
                .as("restored with its date")
                .isFalse();
        assertThat(history.accepts(VM, with(99, 200), files(100)))
                .as("copied back")
                .isFalse();
        assertThat(history.accepts(VM, with(101, 200), files(100))).as("edited").isTrue();
    }
}
