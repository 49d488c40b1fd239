package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.RecoveryCalls.Finding;
import io.quorumfence.model.recovery.RecoveryCalls.Survey;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A running guest migrates only to a host with all its CPU features. A restart does not depend on them. */
class CpuPlacementTest {
    private static final Part CPU = new Part(GuestCpu.NEED + "kvm", Part.Use.OPTIONAL, List.of("avx2 avx512f pku"));
    private static final String LACKS = GuestCpu.lacking(List.of("avx512f", "pku"));

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
    private final VmEntry vm = rig.machine(H1, CPU);

    @BeforeEach
    void h2WouldBeTheFirstChoice() {
        List.of(H1, H2, H3).forEach(host -> rig.survey(host, Map.of()));
        rig.machine(H3);
    }

    /** An older agent gives no reason. */
    private void misses(HostId host, String why) {
        Survey survey = new Survey(
                List.of(new Finding(CPU.key(), Part.Flaw.MISSING, why)),
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null);
        rig.capacities.put(host, new Capacity("", 4_608, 4_608, List.of(), List.of(), survey));
    }

    private VmStatus drained() {
        rig.run(1);
        return rig.planner.planDrain(H1, rig.facts(), 0).get(0);
    }

    @Test
    void aDrainPassesOverAHostThatLacksAFeature() {
        assertThat(drained().destination()).isEqualTo(H2);
        misses(H2, LACKS);
        assertThat(drained().destination()).isEqualTo(H3);
        assertThat(rig.planMigration(vm, Optional.of(H2)).get(0).detail()).isEqualTo("h2 " + LACKS);
    }

    @Test
    void thePlanNamesTheFeaturesAndTheRemedy() {
        List.of(H2, H3).forEach(host -> misses(host, LACKS));
        assertThat(drained().detail())
                .startsWith("each of h2 and h3 lacks the guest's CPU features avx512f and pku")
                .containsOnlyOnce(GuestCpu.REMEDY);
    }

    @Test
    void aRestartNeitherNeedsNorPrefersTheFeatures() {
        misses(H2, LACKS);
        rig.set(H1, Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H2);
    }

    @Test
    void aHostThatCouldNotCompareTheCpuIsTheLastChoiceOfADrain() {
        misses(H2, "");
        assertThat(drained().destination()).isEqualTo(H3);
        misses(H3, LACKS);
        assertThat(drained().destination()).isEqualTo(H2);
    }
}
