package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.VM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.Severity;
import io.quorumfence.sim.world.SimJobs;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReports;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each recurring job fails and hangs in turn, and the status has to name the cause within a minute. */
class FailingJobsTest {
    private static final long MINUTE_MS = 60_000;
    private static final String ERROR = "an error that nobody foresaw";
    private static final String HANGS = "it has not finished within 40 s";

    private RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private SimReports reports = new SimReports(cell.stage.cell, cell.coordinator);

    static Stream<Arguments> jobs() {
        return Stream.of(true, false)
                .flatMap(hangs -> Stream.of(
                        Arguments.of(HostCommand.FetchChanges.class, "h2 cannot fetch the VM catalog from h1", hangs),
                        Arguments.of(
                                HostCommand.FetchDefinitions.class, "h2 cannot fetch the VM catalog from h1", hangs),
                        Arguments.of(HostCommand.ListVms.class, "h2 cannot list its VMs", hangs),
                        Arguments.of(HostCommand.Describe.class, "h2 cannot list its VMs", hangs),
                        Arguments.of(
                                HostCommand.Probe.class, "h2 cannot check its resources for the cell's VMs", hangs),
                        Arguments.of(HostCommand.SaveCatalog.class, "h2 cannot keep the VM catalog on its disk", hangs),
                        Arguments.of(HostCommand.ReadLinks.class, "h2 cannot check its uplinks", hangs),
                        Arguments.of(HostCommand.ReadQemus.class, "h2 cannot watch its qemus", hangs),
                        Arguments.of(
                                HostCommand.TryDefinitions.class, "h2 cannot ask libvirt about the cell's VMs", hangs),
                        Arguments.of(HostCommand.ReadQemus.class, "h2 cannot watch its qemus", hangs),
                        Arguments.of(HostCommand.ReadGuests.class, "h2 cannot watch its guests", hangs),
                        Arguments.of(
                                HostCommand.Assess.class,
                                "The coordinator cannot get the recovery report of h2",
                                hangs)));
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void oneAlertNamesTheJobTheHostAndTheError(Class<?> command, String job, boolean hangs) {
        assertThat(reports.status().verdict()).isEqualTo(Health.HEALTHY);
        jobs(2).spoil(command, hangs ? Optional.empty() : Optional.of(ERROR));
        cell.copyDisk(VM);

        assertThat(soleAlert(job + ": " + (hangs ? HANGS : ERROR)).host()).isEqualTo("h2");
        cell.run(3_000);
        assertThat(planFor(1).destination()).isEqualTo(cell.h(3).id);
        assertThat(cell.coordinator.planner().survives()).isLessThanOrEqualTo(1);

        jobs(2).repair();
        awaitHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"hang", "fail", "read-only"})
    void aStorageIsReportedWithItsHostsOwnReason(String fault) {
        for (int storage = 0; storage < cell.h(2).config.storages().size(); storage++) {
            switch (fault) {
                case "hang" -> cell.stage.cell.faults.hang(1, storage, 1);
                case "fail" -> cell.stage.cell.faults.fail(1, storage, 1);
                default -> cell.stage.cell.faults.readOnly(1, storage, 1);
            }
        }
        String reason = fault.equals("hang") ? "h2 gets no answer from storage" : "(injected)";
        assertThat(soleAlert(reason).code()).isEqualTo("storage-majority-lost");
        cell.stage.cell.faults.heal();
        awaitHealthy();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePlannerIsReported(boolean hangs) {
        cell.coordinator.skipsSteps = true;
        if (!hangs) {
            RecurringJob planning = cell.coordinator.planner().jobs().planning();
            Runnable bug = () -> {
                throw new IllegalStateException(ERROR);
            };
            assertThatThrownBy(() -> planning.run(bug, 0)).hasMessage(ERROR);
        }
        soleAlert("The coordinator cannot plan restarts and migrations: " + (hangs ? HANGS : ERROR));
        cell.coordinator.skipsSteps = false;
        awaitHealthy();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCloudClientIsReported(boolean hangs) {
        CloudStackStage cloud = new CloudStackStage();
        cloud.stage.run(MINUTE_MS);
        assertThat(cloud.sim.overdue.get()).isEmpty();
        if (hangs) {
            cloud.sim.answerMs = 10 * MINUTE_MS;
        } else {
            cloud.sim.isDown = true;
        }
        cloud.stage.run(MINUTE_MS);
        assertThat(cloud.sim.overdue.get().orElseThrow())
                .startsWith("cannot read CloudStack's hosts: ")
                .matches(text -> hangs || !text.contains(HANGS));
    }

    @Test
    void noCatalogFromAnyAgentKeepsItsCodeAndGivesTheError() {
        IntStream.rangeClosed(1, 3).forEach(host -> jobs(host).spoil(HostCommand.Assess.class, Optional.of(ERROR)));
        cell.run(MINUTE_MS);
        assertThat(soleAlert("recovery report of h1: " + ERROR).code()).isEqualTo("recovery-no-catalog");
    }

    @Test
    void aHangingLibvirtKeepsItsCode() {
        cell.h(2).vms.libvirtHangs = true;
        cell.run(MINUTE_MS);
        assertThat(soleAlert("h2 cannot list its VMs: ").code()).isEqualTo("vm-list-incomplete");
    }

    @Test
    void aHostThatNoPeerCanReadIsBlamedOnce() {
        cell.stage.part(2, 1, 1);
        cell.stage.part(2, 3, 1);
        cell.run(MINUTE_MS);
        assertThat(reports.status().alerts())
                .filteredOn(alert -> alert.text().contains("cannot fetch"))
                .extracting(Alert::host)
                .containsExactly("h2");
    }

    @Test
    void neitherADeadPeerNorItsReturnIsHeldAgainstTheOthers() {
        cell.failOver();
        staysWithoutFailingJobs(2 * MINUTE_MS);
        cell.h(1).powerOn();
        staysWithoutFailingJobs(MINUTE_MS);
        assertThat(reports.status().verdict()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void aVmAvoidsTheHostWithAFailingJob() {
        int planned = cell.stage.cell.host(
                                Optional.ofNullable(planFor(1).destination()).orElseThrow())
                        .index
                + 1;
        spoilSaves(planned);
        cell.failOver();
        assertThat(cell.home()).isNotSameAs(cell.h(planned));
    }

    @Test
    void noPlanCountsOnTheLastHostButTheVmStillRestartsThere() {
        cell = new RecoveryStage(2, true, SimOwners.Setup.PLAIN);
        reports = new SimReports(cell.stage.cell, cell.coordinator);
        spoilSaves(2);
        assertThat(planFor(1).destination()).isNull();
        assertThat(cell.recovery.status(VM)).contains("at-risk", "h2 has a failing job", ERROR);

        cell.failOver();
        assertThat(cell.home()).isSameAs(cell.h(2));
    }

    @Test
    void aHostThatLacksAVmsDefinitionIsNoPlaceForItBeforeAnyJobIsOverdue() {
        cell.recovery.stallFeeds(cell.h(2), true);
        cell.copyDisk(VM);
        cell.recovery.drain(cell.h(3));
        cell.run(25_000);
        assertThat(reports.status().alerts()).isEmpty();
        assertThat(planFor(1).detail()).contains("h2 cannot fetch its definition");
    }

    private void spoilSaves(int host) {
        jobs(host).spoil(HostCommand.SaveCatalog.class, Optional.of(ERROR));
        cell.copyDisk(VM);
        soleAlert(ERROR);
        cell.run(8_000);
    }

    private SimJobs jobs(int host) {
        return SimJobs.of(cell.recovery, cell.h(host));
    }

    private VmStatus planFor(int lost) {
        return cell.coordinator.planLoss(cell.h(lost)).get(0);
    }

    private Alert soleAlert(String cause) {
        Predicate<Alert> namesCause = alert -> alert.text().contains(cause);
        cell.stage.await(MINUTE_MS, () -> reports.status().alerts().stream().anyMatch(namesCause));
        List<Alert> alerts = reports.status().alerts();
        assertThat(alerts).singleElement().matches(namesCause, cause);
        assertThat(reports.status().verdict())
                .isEqualTo(alerts.get(0).severity() == Severity.CRITICAL ? Health.CRITICAL : Health.DEGRADED);
        return alerts.get(0);
    }

    private void awaitHealthy() {
        cell.stage.await(20_000, () -> reports.status().verdict() == Health.HEALTHY);
        assertThat(reports.status().alerts()).isEmpty();
        assertThat(reports.status().verdict()).isEqualTo(Health.HEALTHY);
    }

    private void staysWithoutFailingJobs(long ms) {
        for (long passed = 0; passed < ms; passed += 1_000) {
            cell.run(1_000);
            assertThat(reports.status().alerts())
                    .noneMatch(alert -> alert.text().contains("cannot fetch"));
        }
    }
}
