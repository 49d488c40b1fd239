package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The explicit watchdog test, against a real keeper whose watchdog never resets anything. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class WatchdogTrialTest extends ArmedAgentFixture {
    @Test
    void refusesBesideAVmAndExposesADeadWatchdogOnAnEmptyHost() throws Exception {
        awaitStatus(status -> !status.getJsonArray("vms").isEmpty());
        assertThat(trial("h2")).isEqualTo(64);
        assertThat(trial("h1")).isEqualTo(69);

        vm.getOutputStream().close();
        awaitStatus(status -> !status.getJsonObject("terms").getBoolean("armed"));
        assertThat(trial("h1")).isEqualTo(2);

        awaitStatus(status -> status.getJsonObject("keeper").getBoolean("alive"));
    }

    private int trial(String host) {
        return AgentMain.commandLine().execute("doctor", "--config", file().toString(), "--test-watchdog", host);
    }
}
