package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.AccountWatch;
import io.quorumfence.sim.world.SimDiskPaths;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReports;
import io.quorumfence.testkit.Extended;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The headline, the next step and the events in states that have misled operators. */
@Extended
class AccountStoriesTest {
    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final SimReports reports = new SimReports(cell.stage.cell, cell.coordinator);
    private final AccountWatch watch = new AccountWatch(cell.stage.cell);

    @BeforeEach
    void theCellIsHealthy() {
        pass(20);
        assertThat(reports.status().findings()).isEmpty();
    }

    @AfterEach
    void nothingUntrueWasSaid() {
        assertThat(watch.untruths).isEmpty();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cell.run(1_000);
            watch.look();
        }
    }

    private List<String> events(String... kinds) {
        List<String> texts = new ArrayList<>();
        reports.history.stream()
                .filter(event -> List.of(kinds).contains(event.kind()))
                .forEach(event -> texts.add(0, event.text()));
        return texts;
    }

    private void allowOnly(String... hosts) {
        VmPolicy policy =
                new VmPolicy(null, null, Stream.of(hosts).map(HostId::new).toList(), null, null);
        cell.coordinator.edit(new RecoveryCalls.Edit(
                cell.coordinator.planner().catalog().policyRows(RecoveryStage.VM, policy, 1), List.of(), List.of()));
    }

    private void reachCoordinator(int host, boolean reaches) {
        cell.stage.cell.faults.cut(0, host - 1, cell.stage.cell.faults.gates(), reaches ? -1 : 1);
    }

    @Test
    void stalledStorageLeadsAndNotTheHostThatWasFenced() {
        cell.failOver();
        pass(3);
        assertThat(reports.status().verdict()).isEqualTo(Health.DEGRADED);
        assertThat(reports.status().nextStep()).startsWith("Boot h1");
        cell.stage.hangStorages(2, 1);
        cell.stage.hangStorages(3, 1);
        for (int seconds : List.of(15, 100)) {
            pass(seconds);
            assertThat(reports.status().verdict()).isEqualTo(Health.CRITICAL);
            assertThat(reports.status().headline()).containsIgnoringCase("storage");
            assertThat(reports.status().nextStep()).contains("storage").doesNotContain("Boot");
        }
        assertThat(reports.notices.get(reports.notices.size() - 1).content().lines())
                .last()
                .asString()
                .startsWith("The cell is critical: No host reaches");
    }

    @Test
    void theVmOfARebootedHostThatCannotJoinIsNotRunning() {
        List.of(1, 2, 3).forEach(host -> cell.stage.hangStorages(host, 1));
        cell.h(1).powerOff("a power cycle");
        cell.h(1).powerOn();
        pass(30);
        assertThat(reports.status().vmCounts().running()).isEqualTo(2);
        assertThat(cell.coordinator.planner().statuses())
                .filteredOn(vm -> vm.vm().equals(RecoveryStage.VM))
                .extracting(VmStatus::code)
                .containsExactly("host-booting");
    }

    @Test
    void aMessageGivesEachAdviceOnce() {
        cell.failOver();
        pass(30);
        assertThat(reports.notices)
                .isNotEmpty()
                .allSatisfy(
                        notice -> assertThat(String.join("\n", notice.content().lines()))
                                .contains("The cell is ")
                                .containsOnlyOnce("Next step: "));
    }

    @Test
    void aVmWhoseDiskHangsIsNotRunning() {
        cell.stage.cell.disks.turnOn(Optional.empty());
        cell.stage.cell.disks.of(cell.h(1)).set(SimDiskPaths.Path.HANGS);
        pass(60);
        assertThat(reports.status().verdict()).isEqualTo(Health.CRITICAL);
        assertThat(reports.status().headline()).startsWith("1 VM cannot write: vm");
        assertThat(reports.status().nextStep()).contains("qf host fence h1");
        assertThat(reports.status().summary()).endsWith("All 3 hosts are up. 2 VMs are running, 1 cannot write.");
    }

    @Test
    void aPolicyBlocksADrainUntilItIsChanged() {
        allowOnly("h1");
        cell.coordinator.drain(cell.h(1), "fan");
        pass(30);
        HostCondition host = reports.status().hosts().get(0);
        assertThat(host.drain()).isEqualTo(HostCondition.BLOCKED);
        assertThat(host.remaining()).extracting(VmRef::vm).containsExactly(RecoveryStage.VM.toString());
        assertThat(reports.status().headline())
                .startsWith("The drain of h1 is blocked")
                .contains("allows only h1");
        assertThat(reports.status().nextStep()).startsWith("Allow another host with qf vm policy vm");
        assertThat(reports.status().failover().survives()).isZero();
        allowOnly("h1", "h2");
        pass(30);
        assertThat(reports.status().hosts().get(0).drain()).isEqualTo(HostCondition.DRAINED);
        cell.coordinator.resume(cell.h(1), false);
        pass(5);
        assertThat(events("drain"))
                .satisfiesExactly(
                        text -> assertThat(text).isEqualTo("operator asked to drain h1 (fan)."),
                        text -> assertThat(text).startsWith("The drain of h1 is blocked"),
                        text -> assertThat(text).isEqualTo("h1 is drained until qf host resume."),
                        text -> assertThat(text).isEqualTo("operator ended the drain of h1."));
    }

    @Test
    void aPinnedVmIsNotCuredByAHostThatItMayNotUse() {
        allowOnly("h1");
        cell.coordinator.drain(cell.h(3), "");
        pass(30);
        assertThat(reports.status().verdict()).isEqualTo(Health.DEGRADED);
        assertThat(reports.status().headline()).startsWith("1 VM may not come back");
        assertThat(reports.status().nextStep()).startsWith("Allow more hosts").doesNotContain("h3");
    }

    @Test
    void oneHostDrainedAndAnotherWithoutLibvirtSurviveNothing() {
        cell.h(2).vms.libvirtHangs = true;
        cell.coordinator.drain(cell.h(1), "");
        pass(60);
        assertThat(reports.status().failover().survives()).isZero();
        assertThat(reports.status().vmCounts().unknown()).isOne();
    }

    @Test
    void nothingRunsOrIsAtRiskWhileEveryAgentIsSilent() {
        allowOnly("h1");
        pass(10);
        assertThat(reports.status().risks().atRisk()).isOne();
        List.of(1, 2, 3).forEach(host -> reachCoordinator(host, false));
        cell.h(1).vms.stop(RecoveryStage.VM);
        pass(30);
        assertThat(reports.status().headline()).isEqualTo("No agent answers the coordinator.");
        assertThat(reports.status().vmCounts().running()).isZero();
        assertThat(reports.status().risks().vms()).isEmpty();
    }

    @Test
    void aDefinedVmWithTheNameOfARunningOneRaisesAnAlert() {
        VmId twin = new VmId(new UUID(9, RecoveryStage.VM.value().getLeastSignificantBits()));
        cell.owners.define(cell.h(2), twin);
        pass(30);
        assertThat(reports.status().verdict()).isEqualTo(Health.DEGRADED);
        assertThat(reports.status().headline())
                .isEqualTo("2 VMs are named vm1: " + RecoveryStage.VM + " on h1 and " + twin + " on h2.");
        cell.domains(2).undefine(twin);
        pass(30);
        assertThat(reports.status().findings()).isEmpty();
    }

    @Test
    void aShortSilenceOfAnAgentIsNoEvent() {
        for (int seconds : List.of(10, 10, 30)) {
            reachCoordinator(2, false);
            pass(seconds);
            assertThat(reports.status().hosts().get(1).state()).isEqualTo(HostState.UNREACHABLE);
            reachCoordinator(2, true);
            pass(5);
        }
        assertThat(events("unreachable", "reachable")).hasSize(2);
    }

    @Test
    void statusAndListTakeTheTimeOfAFailureFromTheFirstCoordinatorThatStoredIt() {
        cell.failOver();
        pass(3);
        reports.history.replaceAll(event -> !event.kind().equals("failed")
                ? event
                : new Event(
                        event.id(),
                        event.atMs() + 5_000,
                        event.cell(),
                        event.kind(),
                        event.host(),
                        null,
                        event.text(),
                        null,
                        null,
                        null,
                        event.evidence(),
                        null,
                        event.incident()));
        long beforeMs = reports.wallMs()
                - Objects.requireNonNull(reports.status().incidents().get(0).agoMs());
        pass(3);
        long shownMs = reports.wallMs()
                - Objects.requireNonNull(reports.status().incidents().get(0).agoMs());
        assertThat(shownMs - beforeMs).isBetween(4_900L, 5_100L);
        assertThat(shownMs - reports.incidents().get(0).atMs()).isBetween(0L, 1_100L);
    }
}
