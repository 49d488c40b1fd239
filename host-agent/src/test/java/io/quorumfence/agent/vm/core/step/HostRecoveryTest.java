package io.quorumfence.agent.vm.core.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Schedules of commands that the simulator's host does not produce. */
class HostRecoveryTest {

    private static final HostId H1 = new HostId("h1");
    private static final UUID BOOT = new UUID(0, 1);
    private static final VmId VM = new VmId(new UUID(0, 1));
    /** The fencing core's latest list lacks the VM. */
    private static final Scan.Cell CELL =
            new Scan.Cell(Optional.empty(), Set.of(), true, Set.of(), Optional.of(Set.of()), false, false, false);

    private final RecoveryCore core = new RecoveryCore(H1, BOOT, List.of());
    private final HostRecovery recovery = new HostRecovery(core, "process");
    private final List<Call<?>> open = new ArrayList<>();
    private long nowNs = TimeUnit.DAYS.toNanos(365);

    @BeforeEach
    void beginToScan() {
        VmEntry entry = VmEntry.first(VM, new VmEntry.Location(H1, BOOT, 1), VmProfile.plain("v1", 128));
        core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(entry, new Definition("<domain/>", "", false)))));
        step(new HostInput.Started());
        end(HostCommand.FindCatalog.class, true);
        end(
                HostCommand.Inherit.class,
                new HostCommand.Inherited(HostCommand.Stops.NONE, List.of(), List.of(), List.of()));
        end(HostCommand.ListCatalog.class, List.of());
        end(HostCommand.ListVms.class, new HostCommand.Listing(Map.of(), Map.of()));
        pass(10);
        assertThat(issued(HostCommand.ListVms.class)).hasSize(1);
    }

    @Test
    void looksForCrashesOnlyWhenAScanHasWaitedForEightSeconds() {
        pass(7);
        assertThat(issued(HostCommand.FindCrash.class)).isEmpty();

        pass(1);
        end(HostCommand.FindCrash.class, Optional.of(List.of()));

        assertThat(core.catalog.entries().vm(VM).orElseThrow().state()).isEqualTo(VmEntry.State.CRASHED);
    }

    @Test
    void aVmWhoseStartTheHookHasJustAdmittedHasNotCrashed() {
        pass(8);
        DiskGuard.Request start = new DiskGuard.Request(VM, "v1", List.of(), false);
        step(new HostInput.DisksAsked(VM, () -> start, refusal -> {}));
        end(HostCommand.ReadImages.class, start);
        end(HostCommand.FindChangedVms.class, List.of());

        end(HostCommand.FindCrash.class, Optional.of(List.of()));

        assertThat(core.catalog.entries().vm(VM).orElseThrow().state()).isEqualTo(VmEntry.State.RUNNING);
    }

    @Test
    void scansGoOnAfterAStepHasThrown() {
        Map<VmId, Hypervisor.Active> broken = new AbstractMap<>() {
            @Override
            public Set<Map.Entry<VmId, Hypervisor.Active>> entrySet() {
                throw new IllegalStateException("a bug");
            }
        };

        end(HostCommand.ListVms.class, new HostCommand.Listing(broken, Map.of()));
        pass(2);

        assertThat(issued(HostCommand.ReportBug.class)).hasSize(1);
        assertThat(issued(HostCommand.ListVms.class)).hasSize(1);
    }

    @Test
    void onlyANewInquiryEndsTheRestAfterAScan() {
        failScan();
        step(new HostInput.VmsChanged());
        assertThat(issued(HostCommand.ListVms.class)).isEmpty();

        step(new HostInput.Called(InventoryCalls.INQUIRE.path(), new InventoryCalls.Inquiry("i", VM, null), any -> {}));
        assertThat(issued(HostCommand.ListVms.class)).hasSize(1);

        pass(1);
        failScan();
        step(new HostInput.VmsChanged());
        assertThat(issued(HostCommand.ListVms.class)).isEmpty();
    }

    private void failScan() {
        Call<?> scan = issued(HostCommand.ListVms.class).get(0);
        open.remove(scan);
        step(scan.failed(Call.Failure.of("libvirt is busy")));
    }

    @Test
    void aCallerHearsOfAStepThatHasThrown() {
        List<String> failures = new ArrayList<>();
        step(new HostInput.Called("/no/such/route", RecoveryCalls.Cursor.START, new HostInput.Caller<>() {
            @Override
            public void answer(Record answer) {}

            @Override
            public void fail(String why) {
                failures.add(why);
            }
        }));

        issued(HostCommand.Reply.class)
                .forEach(call -> ((HostCommand.Reply) call.command()).delivery().run());

        assertThat(failures).hasSize(1);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += Agenda.SECOND;
            step(new HostInput.Tick());
        }
    }

    private void step(HostInput input) {
        open.addAll(recovery.step(input, () -> CELL, nowNs));
    }

    @SuppressWarnings("unchecked")
    private <R> List<Call<R>> issued(Class<? extends HostCommand<R>> type) {
        return open.stream()
                .filter(call -> type.isInstance(call.command()))
                .map(call -> (Call<R>) call)
                .toList();
    }

    private <R> void end(Class<? extends HostCommand<R>> type, R result) {
        Call<R> call = issued(type).get(0);
        open.remove(call);
        step(call.succeeded(result));
    }
}
