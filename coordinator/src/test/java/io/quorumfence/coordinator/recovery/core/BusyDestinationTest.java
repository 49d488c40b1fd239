package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.BOOT;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.DiskAlerts;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** H1 is lost, and H2 is the only destination. */
class BusyDestinationTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @BeforeEach
    void loseH1() {
        rig.set(H1, Health.GONE);
        rig.host(H3, 0);
    }

    private void slow(String what) {
        switch (what) {
            case "libvirt" ->
                rig.capacities.put(
                        H2,
                        new Capacity(
                                Capacity.NO_ANSWER, 4_608, 4_608, List.of(), List.of(), RecoveryCalls.Survey.EMPTY));
            case "reports" -> rig.capacities.remove(H2);
            default -> rig.set(H2, Health.UNFIT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"libvirt", "reports"})
    void aSlowHostThatCompletesStartsGetsAllVmsWithoutAPause(String what) {
        List<VmEntry> vms = Stream.generate(() -> rig.vm(H1)).limit(12).toList();
        rig.verdict = new Verdict.Pending(Awaited.TURN, "", 0, List.of());
        assertThat(rig.destinations(1)).hasSize(12).containsOnly(H2);
        for (VmEntry vm : vms) {
            rig.grant(vm, H2);
            assertThat(rig.run(1)).anyMatch(PlannerRig::isOrder);
            slow(what);
            assertThat(rig.run(6)).isNotEmpty().allMatch(PlannerRig::isOrder);
            assertThat(rig.planner.statuses()).noneMatch(one -> one.phase() == Phase.BLOCKED);
            assertThat(rig.alerts()).doesNotContain("recovery-blocked");
            rig.arrive(vm.vm(), H2);
            rig.permits.clear();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"libvirt", "reports", "agent"})
    void aVmWaitsForASlowHostAndIsBlockedOnceItHangs(String what) {
        rig.run(1);
        slow(what);
        rig.run(16);
        VmEntry vm = rig.vm(H1);
        assertThat(rig.asks(12)).isEmpty();
        assertThat(rig.status(vm).phase()).isEqualTo(Phase.WAITING);
        assertThat(rig.status(vm).detail()).isEqualTo("it waits for h2 to answer");

        rig.run(32);
        assertThat(rig.status(vm).phase()).isEqualTo(Phase.BLOCKED);
        assertThat(Stream.of(H1, H2, H3).flatMap(host -> rig.planner.alertsFor(host).stream()))
                .anyMatch(alert -> alert.code().equals("recovery-blocked"));
    }

    @Test
    void aVmWaitsForTheReportOfABusyHostWhoseBeatHasNamedItsStart() {
        VmEntry vm = rig.vm(H1);
        rig.grant(vm, H2);
        rig.run(1);
        rig.permits.clear();
        rig.catalog.merge(
                new Catalog.Sync(List.of(new Catalog.Change(vm.vm(), vm.run() + 1, 0, H2)), List.of(), List.of()));

        assertThat(rig.asks(3)).isEmpty();
        assertThat(rig.status(vm).phase()).isEqualTo(Phase.WAITING);
        assertThat(rig.status(vm).detail()).isEqualTo("it waits for h2 to answer");

        rig.run(120);
        assertThat(rig.status(vm).phase()).isEqualTo(Phase.HELD);
    }

    @Test
    void aHostThatWasSlowBeforeItsFirstStartIsNoDestination() {
        rig.run(1);
        slow("libvirt");
        rig.run(2);
        VmEntry vm = rig.vm(H1);
        rig.grant(vm, H2);
        rig.run(2);
        rig.permits.clear();

        assertThat(rig.asks(5)).isEmpty();
    }

    @Test
    void aVmWaitsForTheNewsOfALivingHostThatIsNotBusy() {
        VmEntry vm = rig.vm(H1);
        rig.run(1);
        rig.feeds.put(H2, rig.catalog.since(0));
        rig.catalog.merge(
                new Catalog.Sync(List.of(new Catalog.Change(vm.vm(), vm.run() + 1, 0, H2)), List.of(), List.of()));

        assertThat(rig.asks(20)).isEmpty();
        assertThat(rig.status(vm).phase()).isEqualTo(Phase.WAITING);
        assertThat(rig.alerts()).doesNotContain("recovery-held");

        rig.run(20);
        assertThat(rig.status(vm).phase()).isEqualTo(Phase.HELD);
    }

    @Test
    void aListIsNotRepeatedOnceItsHostReportsIt() {
        VmEntry vm = rig.vm(H1);
        rig.grant(vm, H2);
        assertThat(rig.run(1)).containsExactly(PlannerRig.order(H2, vm, 1));
        rig.starting.put(H2, List.of(vm.vm()));
        assertThat(rig.run(60)).isEmpty();
    }

    @Test
    void aHostThatHangsInItsStartsLosesItsPermitAndItsQueue() {
        VmEntry first = rig.vm(H1);
        rig.vm(H1);
        rig.grant(first, H2);
        assertThat(rig.destinations(1)).containsExactly(H2);
        slow("libvirt");
        rig.host(H3, 4_096);
        assertThat(rig.run(28)).allMatch(PlannerRig::isOrder);

        assertThat(rig.run(6))
                .anyMatch(RecoveryCommand.DropPermit.class::isInstance)
                .anyMatch(command -> command instanceof RecoveryCommand.AskGate ask
                        && ask.question().destination().equals(H3));
    }

    @Test
    void asksAgainAsSoonAsAHostListsAllItsVms() {
        rig.vm(H1);
        rig.hosts.put(H2, new CellFacts.Host(Health.FIT, BOOT, true, Set.of(), false, DiskAlerts.NONE, false, false));
        rig.verdict = new Verdict.Refuse(
                Reason.SILENT_HOST_MAY_HAVE_IT, "incomplete", List.of(Evidence.of("h2", H2, "incomplete")));
        rig.run(25);
        assertThat(rig.asks(1)).isEmpty();

        rig.set(H2, Health.FIT);
        assertThat(rig.destinations(1)).containsExactly(H2);
    }

    @Test
    void oneSlowAnswerOfAStorageHoldsUpNoStartButASecondOneDoes() {
        Stream.generate(() -> rig.vm(H1))
                .limit(3)
                .forEach(vm -> assertThat(rig.asks(1)).hasSize(1));
        rig.latencyMs = 3_000;
        assertThat(rig.run(2)).isEmpty();
        rig.latencyMs = 1;
        assertThat(rig.run(2)).isEmpty();

        rig.latencyMs = 3_000;
        assertThat(rig.run(1))
                .filteredOn(RecoveryCommand.CancelRequest.class::isInstance)
                .hasSize(3);
    }

    @Test
    void theTimeInTheQueueDoesNotCountForTheAlert() {
        rig.capacities.remove(H1);
        VmEntry vm = rig.vm(H1);
        rig.verdict = new Verdict.Pending(Awaited.TURN, "", 0, List.of());
        rig.run(200);
        rig.grant(vm, H2);
        rig.run(2);
        assertThat(rig.planner.alertsFor(H2)).isEmpty();
        rig.run(200);
        assertThat(rig.planner.alertsFor(H2)).anyMatch(alert -> alert.code().equals("recovery-blocked"));
    }
}
