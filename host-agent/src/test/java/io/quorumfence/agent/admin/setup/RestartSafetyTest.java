package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.quorumfence.agent.admin.setup.AgentView.Standing;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When an agent may restart. */
class RestartSafetyTest {
    @ParameterizedTest
    @CsvSource({
        // VMs, stand-in ready, host majority, all in shadow mode, fencing, alert, obstacle
        "2, true, true, false, false, '', ''",
        "2, false, true, false, false, '', no stand-in",
        "-1, false, true, false, false, '', no stand-in",
        "2, true, true, false, false, no-stand-in, no stand-in",
        "2, true, false, false, false, '', majority of the hosts",
        "0, true, true, false, true, '', being fenced",
        "0, false, false, false, false, '', ''",
        "2, false, false, true, false, '', ''"
    })
    void onlyWhileSomethingProtectsItsVms(
            int vms, boolean ready, boolean majority, boolean shadow, boolean fencing, String alert, String obstacle) {
        AgentView.Member own = new AgentView.Member("h1", Standing.MEMBER, MachineState.LIVING, vms);
        String found = new AgentView(true, majority, shadow, fencing, List.of(alert), 1, List.of(own))
                .restartObstacle("h1", ready)
                .orElse("");

        assertThat(found).contains(obstacle);
        assertThat(found.isEmpty()).isEqualTo(obstacle.isEmpty());
    }
}
