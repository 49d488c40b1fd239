package io.quorumfence.agent.vm.core.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GuestStopsTest {

    private final CoreHost host = new CoreHost(CoreHost.H1);
    private final Operations operations = host.operations;

    @Test
    void theShutdownOfAStuckQemuGivesUpItsTurn() {
        for (int n = 1; n <= 5; n++) {
            VmEntry.Location at = new VmEntry.Location(CoreHost.H1, CoreHost.BOOT, n);
            VmEntry entry = VmEntry.first(new VmId(new UUID(0, n)), at, VmProfile.plain("v" + n, 1));
            host.core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(entry, host.definition))));
            assertThat(operations.stop(new StopCalls.Stop(entry.vm(), at, 300_000, false, null)))
                    .isTrue();
        }
        operations.step(operations.stops::look);
        assertThat(operations.issued(HostCommand.Connect.class))
                .as("before the orders are saved")
                .isEmpty();
        operations.end(HostCommand.Stops.class, HostCommand.Done.DONE);
        assertThat(operations.issued(HostCommand.Connect.class)).hasSize(4);

        for (int second = 0; second <= 20; second += 5) {
            Map<VmId, GuestStates.Qemu> halted = Map.of(CoreHost.VM, new GuestStates.Qemu("v1", 1, 0, true));
            host.core.qemus.observed(halted, vm -> false, second * Agenda.SECOND);
        }
        operations.tick();
        assertThat(operations.issued(HostCommand.Connect.class)).hasSize(5);

        operations.end(HostCommand.Connect.class, 1L);
        assertThat(operations.issued(HostCommand.StopGuest.class))
                .as("a call to the stuck qemu")
                .isEmpty();
        operations.end(HostCommand.Connect.class, 2L);
        assertThat(operations.issued(HostCommand.StopGuest.class)).hasSize(1);
    }
}
