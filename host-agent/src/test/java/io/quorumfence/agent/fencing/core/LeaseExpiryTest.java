package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.VmsStopped;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Who lifts the expiry of a latched incarnation, and who leaves it to the watchdog. */
class LeaseExpiryTest {
    /** Without a record nobody knows which starts were let through; today's configuration can arm nothing. */
    @Test
    void whatWasPromisedStandsUnderAStartThatNobodyHasSeen() {
        assertThat(liftsExpiry(true)).isFalse();
        assertThat(liftsExpiry(false)).isTrue();
    }

    private static boolean liftsExpiry(boolean promised) {
        AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());
        CoreFixture.join(state, new Incarnation(4, new UUID(1, 1)));
        state.local.expireLease();
        state.policy.latched(promised);
        Out out = new Out();
        state.leaseExpiry.vmsStopped(new VmsStopped(true, List.of()), 0, out);
        return CoreFixture.commands(out).stream().anyMatch(LocalCommand.SetExpiry.class::isInstance);
    }
}
