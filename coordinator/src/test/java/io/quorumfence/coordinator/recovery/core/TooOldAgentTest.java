package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TooOldAgentTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    /** As release 0.5 sends it. */
    private void reportAsOld(HostId host, VmEntry... vms) {
        Catalog.Sync sync = new Catalog.Sync(List.of(), List.of(), List.of(), List.of());
        rig.feeds.put(host, new Catalog.Changes(List.of(vms), List.of(), List.of(), sync, null, null));
    }

    private List<Alert> alerts() {
        List<Alert> alerts = new ArrayList<>();
        rig.planner.jobs().addAlerts(alerts, 0);
        return alerts;
    }

    private void lose(HostId host) {
        rig.set(host, Health.GONE);
        rig.capacities.remove(host);
    }

    @Test
    void getsNoVmAndDelaysNoOtherFailover() {
        reportAsOld(H2);
        rig.vm(H1);
        rig.vm(H1);
        lose(H1);
        assertThat(rig.destinations(1)).containsExactly(H3, H3);
    }

    @Test
    void changesNothingInTheCatalog() {
        VmEntry vm = rig.vm(H2);
        reportAsOld(H2, vm.numbered(vm.run() + 1, 0));
        rig.run(1);
        assertThat(rig.planner.catalog().vm(vm.vm())).contains(vm);
    }

    @Test
    void hasOneAlertUntilItIsUpgraded() {
        reportAsOld(H2);
        rig.run(120);
        assertThat(alerts()).extracting(Alert::code, Alert::host).containsExactly(tuple("agent-too-old", "h2"));
        assertThat(alerts().get(0).nextStep()).contains("0.6.0");
        rig.feeds.clear();
        rig.run(1);
        assertThat(alerts()).isEmpty();
        assertThat(rig.planner.reporting()).contains(H2);
    }

    @Test
    void leavesItsVmsHeldUntilAnOperatorForcesThem() {
        staysHeldUntilForced(rig.vm(H1));
    }

    @Test
    void leavesAVmHeldThatHasMigratedToIt() {
        VmEntry there = rig.machine(H2);
        VmEntry vm = there.handedOver(H1, there.at().bootId());
        rig.catalog.merge(vm);
        rig.catalog.merge(new Catalog.Sync(
                List.of(new Catalog.Change(vm.vm(), vm.run(), 0, H2)),
                List.of(new Catalog.Progress(H2, vm.run())),
                List.of()));
        staysHeldUntilForced(vm);
    }

    private void staysHeldUntilForced(VmEntry vm) {
        reportAsOld(H1);
        rig.run(1);
        lose(H1);
        assertThat(rig.asks(30)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo("catalog-behind");
        assertThat(rig.status(vm).detail()).contains("Boot h1");

        long forced = vm.run() + 1;
        rig.catalog.merge(vm.numbered(forced, 0));
        rig.catalog.merge(new Catalog.Sync(
                List.of(new Catalog.Change(vm.vm(), forced, 0, H2)),
                List.of(new Catalog.Progress(H2, forced)),
                List.of()));
        assertThat(rig.asks(1)).hasSize(1);
    }
}
