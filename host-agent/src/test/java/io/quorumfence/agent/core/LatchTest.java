package io.quorumfence.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.VmsStopped;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Who lifts the expiry of a latched life, and who leaves it to the watchdog. */
class LatchTest {
    /** Without a record nobody knows which starts were let through; today's configuration can arm nothing. */
    @Test
    void whatWasPromisedStandsUnderAStartThatNobodyHasSeen() {
        assertThat(liftsExpiry(true)).isFalse();
        assertThat(liftsExpiry(false)).isTrue();
    }

    private static boolean liftsExpiry(boolean promised) {
        AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());
        CoreFixture.join(state, new Incarnation(4, new UUID(1, 1)));
        state.local.latch();
        state.policy.latched(promised);
        Out out = new Out();
        state.latch.vmsStopped(new VmsStopped(true, List.of()), 0, out);
        return CoreFixture.commands(out).stream().anyMatch(LocalCommand.SetExpiry.class::isInstance);
    }
}
