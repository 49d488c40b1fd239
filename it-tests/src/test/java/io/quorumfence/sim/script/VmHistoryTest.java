package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReports;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code qf explain vm} tells of stops and starts that no failure has caused. */
class VmHistoryTest {
    private static final String STOPPED = "It was stopped on h1.";
    private static final String STARTED = "It was started on h1.";

    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final SimReports reports = new SimReports(cell.stage.cell, cell.coordinator);

    @BeforeEach
    void theCellIsKnown() {
        cell.run(5_000);
    }

    @AfterEach
    void noPromiseIsBroken() {
        assertThat(cell.stage.verdict()).isEmpty();
    }

    private static List<String> facts(SimReports of) {
        return of.history.stream()
                .filter(event -> VM.toString().equals(event.vm()))
                .map(event -> event.kind() + " " + event.evidence().get(0).saw())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1_500, 10_000})
    void twoCoordinatorsGiveEachStopAndStartOfAnOwnerOneName(long pauseMs) {
        cell.run(400);
        SimReports other = new SimReports(cell.stage.cell, cell.recovery.startCoordinator());
        cell.run(8_000);
        for (int round = 0; round < 2; round++) {
            cell.h(1).vms.stop(VM);
            cell.run(pauseMs);
            cell.owners.startStored(cell.h(1));
            cell.run(pauseMs);
        }
        cell.run(5_000);

        assertThat(reports.story(VM))
                .map(text -> pauseMs < 1_000 && text.startsWith("It stopped for a moment") ? STOPPED : text)
                .containsExactly(STOPPED, STARTED, STOPPED, STARTED);
        assertThat(facts(other)).isEqualTo(facts(reports)).doesNotHaveDuplicates();
    }

    @Test
    void aRestartedCoordinatorTellsTheStartOfAStoppedVmAndNotItsStop() {
        cell.h(1).vms.stop(VM);
        cell.run(5_000);
        reports.restart();
        cell.run(5_000);
        cell.owners.startStored(cell.h(1));
        cell.run(5_000);

        assertThat(reports.story(VM)).containsExactly(STOPPED, STARTED);
    }

    @Test
    void anOwnersMigrationIsNoStop() {
        new SimMove(cell.h(1), cell.h(2), VM, SimCell.MILLI, SimCell.MILLI, 100 * SimCell.MILLI).begin();
        cell.run(10_000);

        assertThat(reports.story(VM)).containsExactly("It migrated to h2 without a restart. It was on h1.");
    }

    @Test
    void aCellShutdownIsOneCleanStopAlsoForTheCoordinatorThatStartsAfterIt() {
        SimReports after = shutDownAndPowerOn(3);

        assertThat(reports.story(VM)).contains("It was stopped on h1, because operator shut the cell down.");
        assertThat(facts(reports)).singleElement().asString().startsWith("vm-stopped");
        assertThat(facts(after)).hasSize(2).endsWith(facts(reports).get(0));
        assertThat(after.story(VM)).endsWith(STARTED);
    }

    @Test
    void agentsThatBootLaterDoNotDateTheShutdownOfAHost() {
        assertThat(shutDownAndPowerOn(2).status().incidents()).singleElement().satisfies(incident -> {
            assertThat(incident.agoMs()).isNull();
            assertThat(incident.headline()).startsWith("h3 was shut down.");
        });
    }

    @Test
    void eachIntentIsToldAlsoIfItWasReplacedAndKeepsItsNameAfterARestart() {
        cell.recovery.stops.ignoredPresses.put(VM, 1_000);
        for (VmIntent.Goal goal : List.of(
                VmIntent.Goal.STOP,
                VmIntent.Goal.STOP,
                VmIntent.Goal.START,
                VmIntent.Goal.SHUT_DOWN,
                VmIntent.Goal.SHUT_DOWN)) {
            cell.coordinator.ask(VM, new VmIntent.Wish(goal, cell.h(1).id, null, false, 15_000));
            cell.run(6_000);
        }
        cell.run(20_000);
        SimReports restarted = new SimReports(cell.stage.cell, cell.recovery.startCoordinator());
        cell.run(5_000);

        String failed = "The request of operator to shut it down was not carried out: ";
        assertThat(reports.story(VM))
                .containsExactly(
                        "operator asked to stop it.",
                        STOPPED,
                        "operator asked to stop it.",
                        "operator asked to start it on h1.",
                        STARTED,
                        "operator asked to shut it down.",
                        "operator asked to shut it down.",
                        failed + "an operator has stopped it meanwhile (operator).",
                        failed + "its guest has not shut down within 15 s; qf vm stop vm1 forces it,"
                                + " and loses its unsaved data.");
        assertThat(facts(restarted)).hasSize(7).isSubsetOf(facts(reports));
    }

    private SimReports shutDownAndPowerOn(int hosts) {
        cell.coordinator.send(cell.h(1).id, cell.coordinator.cellOrder(60_000));
        cell.run(40_000);
        cell.coordinator.kill();
        cell.run(60_000);
        cell.stage.cell.hosts().stream().limit(hosts).forEach(SimHost::powerOn);
        cell.run(20_000);
        cell.recovery.checkDelayNs = 3_000 * SimCell.MILLI;
        SimReports after = new SimReports(cell.stage.cell, cell.recovery.startCoordinator());
        cell.run(60_000);
        return after;
    }
}
