package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two VMs of the lost h1 need a host each, and the more important one has to wait. */
class WaitingVmRoomTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
    private final VmEntry important = rig.vm(H1, 3_000, Policies.priority(9));
    private final VmEntry other = rig.vm(H1, 3_000, Policies.priority(1));

    @BeforeEach
    void loseH1() {
        List.of(H1, H2, H3).forEach(host -> rig.host(host, 4_096));
        rig.set(H1, Health.GONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFIT", "SUSPECTED"})
    void keepsTheLastHostWhileItsPermitNamesAnUnavailableOne(Health health) {
        rig.grantDirect(important, H2);
        rig.set(H2, health);
        assertThat(askedFor(3)).isEmpty();
        assertThat(rig.status(important).code()).isEqualTo("permit-open");
        rig.permits.clear();
        assertThat(askedFor(1)).containsExactly(important.vm());
    }

    @Test
    void takesNoSecondHostWhileItsPermitIsUsable() {
        rig.grantDirect(important, H2);
        assertThat(askedFor(1)).containsExactly(other.vm());
    }

    @Test
    void keepsItsRoomWhileOnlyAHeartbeatShowsItsStart() {
        rig.set(H3, Health.GONE);
        rig.grantDirect(important, H2);
        rig.catalog.merge(new Catalog.Sync(
                List.of(new Catalog.Change(important.vm(), important.run() + 1, 0, H2)), List.of(), List.of()));
        assertThat(askedFor(1)).isEmpty();
        assertThat(rig.status(other).code()).isEqualTo("no-host");
    }

    @Test
    void keepsTheLastHostAfterAnEdit() {
        rig.set(H2, Health.UNFIT);
        assertThat(askedFor(1)).containsExactly(important.vm());
        rig.describe(important, new Machine(H1, "edited", List.of(), false, false, null, false, List.of()));
        assertThat(askedFor(4)).isEmpty();
        assertThat(rig.status(important).code()).isEqualTo("just-edited");
        assertThat(askedFor(2)).containsExactly(important.vm());
    }

    private List<VmId> askedFor(int seconds) {
        return rig.asks(seconds).stream().map(question -> question.vm()).toList();
    }
}
