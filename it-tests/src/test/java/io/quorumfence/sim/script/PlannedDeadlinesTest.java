package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.model.message.Severity;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReports;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Planned work that takes too long shows in status, and reaches a receiver of the default severity. */
class PlannedDeadlinesTest {
    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final SimReports reports = new SimReports(cell.stage.cell, cell.coordinator);

    private void after(Duration span) {
        reports.skip(span);
        cell.run(3_000);
    }

    private void drain(String why) {
        drain(true, why);
    }

    private void drain(boolean isDrained, String why) {
        Catalog.Drain drain = new Catalog.Drain(cell.h(1).id, reports.wallMs(), isDrained, "operator", why);
        cell.coordinator.edit(MoveEdits.drain(cell.coordinator.planner().catalog(), drain, false));
        cell.run(10_000);
    }

    private void shutDown() {
        cell.recovery.shutDown(cell.h(1), true, 86_400_000 * SimCell.MILLI);
        cell.within(700_000, () -> !cell.h(1).up, "h1 is still up");
        cell.run(20_000);
    }

    private List<String> alerts() {
        return reports.status().alerts().stream().map(Alert::code).toList();
    }

    private List<String> warnings() {
        cell.run(65_000);
        return reports.notices.stream()
                .filter(notice -> !notice.topic().severity().equals(Severity.INFO.word()))
                .map(notice -> notice.content().title())
                .toList();
    }

    @Test
    void aHostThatStaysOffIsOverdueAlsoAfterARestartOfTheCoordinator() {
        drain("");
        shutDown();
        drain(false, "");
        after(Duration.ofMinutes(14));
        assertThat(alerts()).isEmpty();

        reports.restart();
        after(Duration.ofMinutes(2));
        assertThat(reports.status().alerts())
                .extracting(Alert::text)
                .containsExactly("h1 was shut down 16 min ago and is not back.");
        assertThat(warnings()).containsExactly("host-overdue on h1");
        assertThat(reports.history)
                .filteredOn(event -> event.kind().equals("planned"))
                .hasSize(1);

        drain("");
        assertThat(alerts()).as("the remedy").isEmpty();
    }

    @Test
    void aDrainedHostMayStayOffForHoursAndKeepsItsCauseAcrossARestart() {
        drain("");
        cell.stage.powerOff(1);
        cell.run(20_000);
        after(Duration.ofMinutes(235));
        assertThat(alerts()).isEmpty();

        cell.coordinator.resume(cell.h(1), false);
        cell.run(2_000);
        reports.restart();
        cell.run(15_000);
        assertThat(reports.status().summary().get(0)).startsWith("h1 was shut down 3 h ago");
        assertThat(reports.history).noneMatch(event -> event.kind().equals("failed"));
        assertThat(alerts()).containsExactly("host-overdue");
    }

    @Test
    void aLongShutdownOfADrainedHostIsOverdue() {
        drain("");
        shutDown();
        after(Duration.ofMinutes(241));

        assertThat(warnings()).containsExactly("host-overdue on h1");
    }

    @Test
    void aForgottenDrainIsOverdueUntilItIsRepeated() {
        drain("");
        after(Duration.ofMinutes(235));
        assertThat(alerts()).isEmpty();
        after(Duration.ofMinutes(10));
        assertThat(warnings()).containsExactly("drain-overdue on h1");

        drain("");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void aRoundThatReportsMayTakeHoursAndOneThatFallsSilentIsHalted() {
        drain(RebootRound.WHY);
        reports.skip(Duration.ofHours(9));
        reports.report(RebootState.REBOOT_RUNNING, cell.h(1), "It waits for a resync.");
        cell.run(1_000);
        after(Duration.ofMinutes(4));
        assertThat(reports.status().verdict()).isEqualTo(Health.HEALTHY);
        assertThat(reports.status().summary()).contains("It waits for a resync.");

        after(Duration.ofMinutes(2));
        assertThat(reports.status().summary()).doesNotContain("It waits for a resync.");
        assertThat(warnings()).containsExactly("reboot-halted on h1");
    }

    @Test
    void aRoundThatRebootsItsOwnHostIsSilentUntilThatHostIsOverdue() {
        drain(RebootRound.WHY);
        reports.report(RebootState.REBOOT_RUNNING, cell.h(1), "It reboots.");
        shutDown();
        after(Duration.ofMinutes(10));
        assertThat(alerts()).isEmpty();

        after(Duration.ofMinutes(6));
        assertThat(alerts()).containsExactly("host-overdue");
    }
}
