package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.lease.LeaseFixture;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Whose lease counts from a first step that comes late, and whose has ended (I3, decision 0004). */
class LateFirstStepTest {
    private static final long START_NS = Duration.ofHours(1).toNanos();
    private static final long LATE_NS = START_NS + Duration.ofMinutes(10).toNanos();

    @Test
    void whoPromisedNothingBeginsNowAndOnlyOnce() {
        AgentState state = restarted(false);
        assertThat(phaseAt(state, LATE_NS)).isEqualTo(HostPhase.JOINED);
        assertThat(state.lease.endNs())
                .isEqualTo(LATE_NS + state.context.timing().selfNs());
        assertThat(phaseAt(state, state.lease.endNs())).isEqualTo(HostPhase.LATCHED);
    }

    @Test
    void anEndThatTheLastProcessPromisedStands() {
        assertThat(phaseAt(restarted(true), LATE_NS)).isEqualTo(HostPhase.LATCHED);
    }

    @Test
    void anEndThatThisProcessToldItsKeeperStands() {
        AgentState state = restarted(false);
        LeaseFixture.tellKeeper(
                state.lease, state.lease.endNs() + state.context.timing().actNs());
        assertThat(phaseAt(state, LATE_NS)).isEqualTo(HostPhase.LATCHED);
    }

    private static HostPhase phaseAt(AgentState state, long nowNs) {
        state.leaseExpiry.checkLease(nowNs, new Out());
        return state.local.phase();
    }

    /** Behind a process that left with a longer lease, so this one's counts from its start, promised or not. */
    private static AgentState restarted(boolean endPromised) {
        UUID boot = new UUID(1, 1);
        BootFacts facts = new BootFacts(
                boot,
                START_NS,
                START_NS,
                Optional.of(new Incarnation(4, boot)),
                true,
                0,
                START_NS + Duration.ofMinutes(1).toNanos(),
                endPromised,
                List.of(),
                true,
                Set.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                true);
        AgentState state = new AgentState(EarlyWarningTest.config(), facts);
        assertThat(state.local.phase()).isEqualTo(HostPhase.JOINED);
        return state;
    }
}
