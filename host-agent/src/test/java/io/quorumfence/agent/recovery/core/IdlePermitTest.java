package io.quorumfence.agent.recovery.core;

import static org.assertj.core.api.Assertions.assertThat;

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
        assertThat(host.scanAfter(TimeUnit.SECONDS.toNanos(6))).contains(new HostAction.EndPermit(CoreHost.PERMIT));

        assertThat(acceptsOrder()).isFalse();
    }

    private void inheritPermit() {
        host.crash();
        host.redeem();
    }

    private boolean acceptsOrder() {
        Scan.Cell prepared = new Scan.Cell(host.cell().record(), Set.of(), true, Set.of(CoreHost.PERMIT));
        return host.starter.order(host.order(), prepared).accepted();
    }
}
