package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.Qemus.Ask;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Qemu;
import io.quorumfence.model.recovery.StopCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What the simulator's scripts lack: a full host, and the alert. */
class QemusTest {
    private final Jobs jobs = new Jobs();
    private final Qemus qemus = new Qemus(new HostId("h1"), jobs);
    private final Map<VmId, Qemu> seen = new TreeMap<>();
    private boolean hasDiskTrouble;
    private long nowNs;

    private void run(int count, boolean isHalted) {
        for (int n = 0; n < count; n++) {
            seen.put(new VmId(new UUID(9, n)), new Qemu("vm" + n, n, 0, isHalted));
        }
    }

    private void look(int times, Consumer<Ask> libvirt) {
        for (int i = 0; i < times; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(5);
            List<Ask> asks = qemus.observed(seen, vm -> hasDiskTrouble, nowNs);
            assertThat(asks).hasSizeLessThanOrEqualTo(3);
            asks.forEach(libvirt);
        }
    }

    @Test
    void haltedQemusRaiseOneAlertWithoutACallToLibvirt() {
        List<Ask> asks = new ArrayList<>();
        run(90, true);
        look(4, asks::add);
        assertThat(qemus.alerts()).isEmpty();
        look(1, asks::add);
        assertThat(qemus.alerts()).singleElement().asString().contains("vm0", "more");
        assertThat(asks).isEmpty();
    }

    @Test
    void commandsThatWaitInLibvirtKeepFewWorkersAndAccuseNoQemu() {
        List<Ask> waiting = new ArrayList<>();
        run(90, false);
        look(100, ask -> {
            if (ask.sendsCommand()) {
                waiting.add(ask);
            } else {
                qemus.answered(ask, false, nowNs);
            }
        });
        assertThat(waiting).hasSize(4);
        assertThat(jobs.stuck).isEmpty();
    }

    @Test
    void aQemuThatAnOperatorKillsAfterAStopIsNoUnattendedCrash() {
        CoreHost host = CoreHost.runningTheVm();
        Scan.Cell empty =
                new Scan.Cell(Optional.empty(), Set.of(), true, Set.of(), Optional.of(Set.of()), false, false, false);
        nowNs = host.nowNs + CoreHost.MINUTE_NS;
        assertThat(host.core.unattendedEnds(empty, nowNs)).hasSize(1);
        host.operations.stop(new StopCalls.Stop(CoreHost.VM, host.entry().at(), 0, true, null));
        assertThat(host.core.unattendedEnds(empty, nowNs)).isEmpty();
    }

    @Test
    void aQemuThatWaitsForItsDiskIsStuckWithoutASecondAlert() {
        run(1, true);
        hasDiskTrouble = true;
        look(6, ask -> {});
        hasDiskTrouble = false;
        look(1, ask -> {});
        assertThat(jobs.stuck).hasSize(1);
        assertThat(qemus.alerts()).isEmpty();
    }
}
