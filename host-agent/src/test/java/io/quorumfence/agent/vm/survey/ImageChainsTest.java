package io.quorumfence.agent.vm.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ImageChainsTest {
    private final ImageChains chains =
            new ImageChains(new HostResources(Runnable::run, () -> {}), work -> {}, () -> {});

    private List<Machine.Leftover> scan(String... backupFiles) {
        Hypervisor.Description found = new Hypervisor.Description(
                new Definition("", "", false),
                VmProfile.plain("db", 1),
                List.of(),
                "",
                "",
                Set.of(backupFiles),
                List.of());
        return chains.leftovers(new VmId(new UUID(0, 1)), found, List::of, List::of);
    }

    @Test
    void qemuMayStillModifyABackupJustAfterItsJob() {
        scan("/backup");

        assertThat(scan()).containsExactly(new Machine.Leftover("/backup", Machine.Leftover.Kind.IN_BACKUP));
    }
}
