package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A mark in the destination's heartbeat holds the VM if that host dies, so only a real change may set one. */
class ArrivalMarksTest {
    private final CoreHost source = CoreHost.runningTheVm();
    private final CoreHost destination = new CoreHost(CoreHost.H2);

    @Test
    void anUnchangedVmContinuesTheRunOfItsSource() {
        send();
        arrive();

        assertThat(destination.entry().at().host()).isEqualTo(CoreHost.H2);
        assertThat(destination.entry().run()).isEqualTo(source.entry().run() + 1);
        assertThat(destination.core.catalog.marks().newest()).isEmpty();
    }

    @Test
    void aVmThatChangedOnTheWayIsMarked() {
        send();
        destination.definition = new Definition("<domain/>", "<domain/>", false, Definition.Extras.NONE);
        arrive();

        assertThat(destination.core.catalog.marks().newest()).hasSize(1);
    }

    @Test
    void aVmThatItsOwnerMigratedIsMarked() {
        arrive();

        assertThat(destination.core.catalog.marks().newest()).hasSize(1);
    }

    private void send() {
        source.migrate(
                new RecoveryCalls.Migrate(CoreHost.VM, CoreHost.H2, RecoveryCalls.Transport.TLS, "", false, null));
    }

    private void arrive() {
        destination.follow(source);
        destination.active = new Hypervisor.Active(1, true, true, Optional.empty());
        destination.scan();
    }
}
