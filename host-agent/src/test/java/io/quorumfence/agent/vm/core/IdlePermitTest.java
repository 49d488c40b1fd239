package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.step.HostCommand;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Rule 23: a coordinator repeats a direct grant to a restarted agent, which has inherited the permit. */
class IdlePermitTest {
    private final CoreHost host = CoreHost.runningTheVm();

    @Test
    void anOrderBeforeTheIdleReportIsAccepted() {
        inheritPermit();

        assertThat(acceptsOrder()).isTrue();
    }

    @Test
    void anOrderThatOvertakesTheIdleReportIsRefused() {
        inheritPermit();
        host.scanAfter(TimeUnit.SECONDS.toNanos(6));
        host.scanAfter(TimeUnit.SECONDS.toNanos(6));
        assertThat(host.operations.issued(HostCommand.EndPermit.class))
                .containsExactly(new HostCommand.EndPermit(CoreHost.PERMIT, true));

        assertThat(acceptsOrder()).isFalse();
    }

    private void inheritPermit() {
        host.crash();
        host.redeem();
    }

    private boolean acceptsOrder() {
        host.unstarted = Set.of(CoreHost.PERMIT);
        return host.operations.start(host.order());
    }
}
