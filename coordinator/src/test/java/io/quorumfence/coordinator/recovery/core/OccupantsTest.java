package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names and ports in placement. h1 is lost, and only h2 can take VMs. */
class OccupantsTest {
    private static final Part FIXED = new Port(Port.Kind.CONSOLE, "127.0.0.1", 5900).asPart();
    private static final Part AUTOMATIC = new Port(Port.Kind.AUTOMATIC, "127.0.0.1", 5901).asPart();

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @BeforeEach
    void loseH1() {
        List.of(H1, H2, H3).forEach(host -> rig.survey(host, Map.of()));
        rig.set(H1, CellFacts.Health.GONE);
        rig.set(H3, CellFacts.Health.UNFIT);
    }

    @ParameterizedTest
    @CsvSource({
        "AUTOMATIC, 10.0.0.1, 5900, 0",
        "CONSOLE, 127.0.0.1, 5901, 1",
        "OTHER, 0.0.0.0, 5900, 0",
        "OTHER, 10.0.0.1, 5900, 1"
    })
    void aPortOfARunningVmIsTaken(Port.Kind kind, String address, int number, int asks) {
        rig.machine(H2, new Port(kind, address, number).asPart());
        rig.machine(H1, FIXED);
        assertThat(rig.asks(1)).hasSize(asks);
    }

    @Test
    void onePlanGivesANameOrPortToOneVm() {
        rig.set(H3, CellFacts.Health.GONE);
        for (HostId host : List.of(H1, H3)) {
            rig.machine(host, FIXED);
            rig.vm(host, VmProfile.plain("app", 128));
        }
        assertThat(rig.asks(1)).hasSize(2);
    }

    @Test
    void anAgentThatKnowsNoPortsTakesTheVm() {
        rig.machine(H1, FIXED);
        rig.survey(H2, Map.of(FIXED, Part.Flaw.MISSING));
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void anAutomaticPortWaitsForAFixedOneButNotForEver() {
        VmEntry automatic = rig.machine(H1, AUTOMATIC);
        VmEntry fixed = rig.machine(H1, FIXED);
        assertThat(rig.asks(5)).extracting(StartQuestion::vm).containsExactly(fixed.vm());
        assertThat(rig.asks(20)).extracting(StartQuestion::vm).containsExactly(automatic.vm());
    }

    @Test
    void aDrainMovesTheFixedPortFirst() {
        rig.set(H1, CellFacts.Health.FIT);
        VmEntry automatic = rig.machine(H1, AUTOMATIC);
        rig.machine(H1, FIXED);
        rig.catalog.merge(new Catalog.Changes(List.of(), List.of(), List.of(new Catalog.Drain(H1, 1, true, "", ""))));
        assertThat(rig.run(1)).hasSize(1);
        assertThat(rig.status(automatic).detail()).contains("needs port 5900");
    }
}
