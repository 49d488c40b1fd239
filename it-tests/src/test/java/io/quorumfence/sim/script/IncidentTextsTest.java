package io.quorumfence.sim.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReports;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What status, page, history, {@code qf explain} and notifications say about one simulated incident. */
class IncidentTextsTest {
    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final SimReports reports = new SimReports(cell.stage.cell, cell.coordinator);

    @BeforeEach
    void theNotifierHasListened() {
        cell.run(20_000);
    }

    @AfterEach
    void noPromiseIsBroken() {
        assertThat(cell.stage.verdict()).isEmpty();
    }

    private List<String> titles() {
        return reports.notices.stream().map(notice -> notice.content().title()).toList();
    }

    /** The planner's choice between two equal hosts varies. */
    private static List<String> anyHost(List<String> lines) {
        return lines.stream().map(line -> line.replaceAll("h[23]", "hN")).toList();
    }

    @Test
    void aPowerLossHasOneIdOneCauseAndOneDowntimeInAllFiveTexts() {
        long offMs = reports.wallMs();
        cell.failOver();
        cell.run(10_000);

        Incident live = reports.status().incidents().get(0);
        IncidentSummary listed = reports.incidents().get(0);
        String down = Phrases.roughly(requireNonNull(live.downMs()));
        assertThat(listed.atMs()).isCloseTo(offMs, within(1_000L));
        assertThat(reports.status().summary())
                .containsExactly("h1 failed " + Phrases.roughly(requireNonNull(live.agoMs()))
                        + " ago and is fenced. 1 VM moved.");
        assertThat(listed)
                .extracting(IncidentSummary::id, IncidentSummary::planned, IncidentSummary::outcome)
                .containsExactly("h1-1", false, "1 VM was running again after " + down + ".");
        assertThat(reports.history)
                .filteredOn(event -> "h1-1".equals(event.incident()))
                .extracting(Event::kind)
                .containsSubsequence("vm-moved", "vm-ended", "fenced", "suspected", "failed", "host-down");
        assertThat(anyHost(reports.story(RecoveryStage.VM)))
                .containsExactly(
                        "Incident h1-1: h1 failed.",
                        "No heartbeat from h1 on any storage or network.",
                        "h1 is fenced: its watchdog deadline passed.",
                        "It was restarted on hN, because its host failed. It was on h1.");
        assertThat(titles()).containsExactly("h1 failed with 1 VM", "h1 failed, 1 VM is running again");
        assertThat(reports.notices)
                .allMatch(notice -> notice.topic().incident().equals(listed.id())
                        && notice.content().sinceMs() == listed.atMs());
        assertThat(reports.notices.get(1).content().lines().get(1))
                .startsWith("1 VM is running again after " + down + ":");
    }

    @Test
    void aRepairedHostIsToldHowToGetItsVmsBack() {
        cell.failOver();
        cell.h(1).powerOn();
        cell.run(30_000);

        String step = "Run qf host return h1 to bring back 1 VM that left it.";
        assertThat(reports.status().hosts().get(0).nextStep()).isEqualTo(step);
        assertThat(reports.notices.get(reports.notices.size() - 1).content().lines())
                .contains("Next step: " + step);

        cell.coordinator.edit(MoveEdits.returnTo(cell.coordinator.planner().catalog(), cell.h(1).id));
        cell.run(30_000);
        assertThat(reports.status().hosts().get(0).nextStep()).isEmpty();
        assertThat(anyHost(reports.story(RecoveryStage.VM)))
                .endsWith(
                        "It migrated to h1 without a restart, because an operator asked for that host. It was on hN.");
    }

    @Test
    void aDrainedHostThatIsSwitchedOffWasShutDownEverywhere() {
        cell.coordinator.drain(cell.h(1), "new fan");
        cell.run(20_000);
        cell.stage.powerOff(1);
        cell.run(30_000);

        assertThat(reports.status().summary().get(0)).startsWith("h1 was shut down ");
        assertThat(reports.incidents())
                .extracting(IncidentSummary::id, IncidentSummary::planned)
                .containsExactly(tuple("h1-1", true));
        assertThat(reports.history)
                .extracting(Event::text)
                .contains("Incident h1-1: h1 was shut down.")
                .noneMatch(text -> text.contains("failed"));
        assertThat(titles()).containsExactly("h1 was shut down");
        assertThat(anyHost(reports.story(RecoveryStage.VM)))
                .containsExactly(
                        "It migrated to hN without a restart, because operator drained h1 (new fan). It was on h1.");
    }

    @Test
    void eachCrashIsToldHoweverQuickTheRestart() {
        for (int crash = 0; crash < 2; crash++) {
            cell.h(1).vms.crash(RecoveryStage.VM);
            cell.run(15_300);
        }

        String restarted = "It runs again, on h1. It was restarted, because it crashed.";
        assertThat(reports.story(RecoveryStage.VM))
                .containsExactly(
                        "It stopped, because it crashed.",
                        restarted,
                        "It stopped, because it crashed.",
                        "It was restarted on h2, because it crashed. It was on h1.");
        assertThat(reports.incidents()).isEmpty();
    }

    @Test
    void theLastHostAdvisesNoConfirmationWhileItFencesTheSecond() {
        cell.failOver();
        cell.stage.powerOff(3);
        for (int second = 0; second < 40; second++) {
            cell.run(1_000);
            assertThat(reports.status().toString()).doesNotContain("confirm-dead");
        }

        assertThat(reports.incidents()).hasSize(2).allMatch(one -> one.down() == 0);
    }

    @Test
    void aCoordinatorThatMissesTwoLivingHostsAdvisesNoConfirmation() {
        cell.stage.cell.faults.cut(0, 1, cell.stage.cell.faults.gates(), 1);
        cell.stage.cell.faults.cut(0, 2, cell.stage.cell.faults.gates(), 1);
        cell.run(20_000);

        assertThat(reports.status().hosts())
                .filteredOn(host -> host.state() == HostState.UNREACHABLE)
                .hasSize(2);
        assertThat(reports.status().verdict()).isEqualTo(Health.DEGRADED);
        assertThat(reports.status().toString()).doesNotContain("confirm-dead");
    }

    @Test
    void aVmThatRestartsOnAHostWhichThisCoordinatorMissesIsRecoveredOnce() {
        cell.coordinator.drain(cell.h(3), "");
        cell.run(20_000);
        cell.loseFirstHost();
        cell.within(5_000, () -> cell.runs(RecoveryStage.VM), "the VM does not run");
        cell.stage.cell.faults.cut(0, 1, cell.stage.cell.faults.gates(), 1);
        cell.run(40_000);
        assertThat(reports.status().hosts().get(1).state()).isEqualTo(HostState.UNREACHABLE);
        assertThat(reports.status().summary().get(0)).containsPattern("is fenced. [12] VMs? moved.$");
        cell.stage.cell.faults.heal();
        cell.run(20_000);

        assertThat(titles()).hasSize(2).last().asString().endsWith("running again");
    }

    @Test
    void aRiskThatADrainCausesIsNotOfferedForAcceptance() {
        assertThat(reports.status().risks().nextStep()).contains("--accept-risk");
        cell.coordinator.drain(cell.h(2), "");
        cell.coordinator.drain(cell.h(3), "");
        cell.run(30_000);

        assertThat(reports.status().risks().atRisk()).isEqualTo(3);
        assertThat(reports.status().risks().nextStep()).isEqualTo("Put h2 and h3 back in service, then check again.");
    }
}
