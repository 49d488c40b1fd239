package io.quorumfence.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.observation.LocalObservation.VmsDescribed;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Whose writes wait in the host's page cache is told, for as long as it runs here. */
class CachedDiskAlertTest {
    private static final VmId CACHED = new VmId(new UUID(0, 1));
    private static final VmId DIRECT = new VmId(new UUID(0, 2));

    private final AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());

    @Test
    void namesTheVmsThatRunWithACache() {
        Map<VmId, VmTraits> traits = Map.of(CACHED, traits(true), DIRECT, traits(false));
        LocalDesk.take(state, new VmsDescribed(traits), 1, new Out());
        assertThat(alerts()).isEmpty();

        listed(CACHED, DIRECT);
        assertThat(alerts()).hasSize(1);
        assertThat(alerts().get(0).text()).contains(CACHED.toString()).doesNotContain(DIRECT.toString());

        listed(DIRECT);
        assertThat(alerts()).isEmpty();
    }

    private static VmTraits traits(boolean cached) {
        return new VmTraits(List.of("/srv/nfs1/disk"), DeclaredClass.NONE, cached, Optional.empty());
    }

    private void listed(VmId... vms) {
        List<VmSeen> seen = List.of(vms).stream()
                .map(vm -> new VmSeen(vm, "vm", 7, 0, "running"))
                .toList();
        LocalDesk.take(state, new VmsListed(seen, true, true, false, false, 0), 1, new Out());
    }

    private List<StatusMessage.Alert> alerts() {
        return Alerts.withSubjects(state, 1).stream()
                .filter(alert -> alert.code().equals("vm-disk-cached"))
                .toList();
    }
}
