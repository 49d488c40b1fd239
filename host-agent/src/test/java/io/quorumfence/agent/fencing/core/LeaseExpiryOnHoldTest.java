package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.model.command.LocalCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaseExpiryOnHoldTest {
    @Test
    void aLeaseExpiryCutsTheKeepersExpiryToAnOrdinaryLease() {
        BootFacts plain = ShownEpochTest.facts(List.of(), List.of());
        long nowNs = plain.processStartNs();
        long holdEndNs = nowNs + Duration.ofMinutes(15).toNanos();
        AgentState state = new AgentState(
                ShownEpochTest.config(),
                new BootFacts(
                        plain.bootId(),
                        nowNs,
                        plain.bootAgeNs(),
                        plain.stored(),
                        true,
                        0,
                        holdEndNs,
                        true,
                        List.of(),
                        true,
                        Set.of(StartBarriers.HOLD_MARKER),
                        plain.record(),
                        0,
                        Optional.empty(),
                        true));
        assertThat(state.lease.endNs()).isEqualTo(holdEndNs);
        Out out = new Out();

        state.leaseExpiry.expireLease(nowNs, out, "a test");

        long endNs = nowNs + state.lease.lengthNs();
        assertThat(CoreFixture.commands(out)).first().isEqualTo(new LocalCommand.SetExpiry(4, endNs, endNs));
    }
}
