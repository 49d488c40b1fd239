package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorumfence.config.Profile;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReports;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A host dies, and the storage that ran on it stalls for the survivors. */
class StorageStallTest {
    private final RecoveryStage cell = new RecoveryStage(
            PowerAttacks.powered(
                    DefaultCell.configs(3, Profile.NORMAL, SelfFenceAction.STOP_VMS, false), Duration.ofSeconds(1)),
            SimOwners.Setup.PLAIN);
    private final SimReports reports = new SimReports(cell.stage.cell, cell.coordinator);

    @BeforeEach
    void theNotifierHasListened() {
        cell.run(20_000);
    }

    private void stall(int by) {
        cell.stage.hangStorages(2, by);
        cell.stage.hangStorages(3, by);
    }

    private List<String> titles() {
        return reports.notices.stream().map(notice -> notice.content().title()).toList();
    }

    @Test
    void deathAndStallAreOneIncidentThatIsReportedWithinTenSeconds() {
        long offMs = reports.wallMs();
        cell.stage.powerOff(1);
        stall(1);
        cell.run(10_000);

        assertThat(titles()).containsExactly("h1 failed with 1 VM");
        assertThat(reports.notices.get(0).content().lines().get(0))
                .isEqualTo("h1 failed at TIME. h1 is silent on every network, and its fence device reports it off."
                        + " Storage has stalled since then, as it does for a while if it runs on the hosts.");
        for (int second = 10; second < 60; second++) {
            if (second == 30) {
                stall(-1);
            }
            cell.run(1_000);
            assertThat(reports.status().incidents()).hasSize(1);
            assertThat(reports.status().alerts()).isEmpty();
        }
        assertThat(titles()).containsExactly("h1 failed with 1 VM", "h1 failed, 1 VM is running again");
        assertThat(reports.history).noneMatch(event -> event.kind().equals("alert"));
        assertThat(reports.incidents()).singleElement().satisfies(one -> {
            assertThat(one.atMs()).isCloseTo(offMs, within(1_500L));
            assertThat(one.outcome()).matches("1 VM was running again after 3[0-9] s.");
        });
        assertThat(cell.stage.verdict()).isEmpty();
    }

    @Test
    void aStallThatLastsRaisesItsAlerts() {
        cell.stage.powerOff(1);
        stall(1);
        cell.run(115_000);

        assertThat(titles()).containsExactly("h1 failed with 1 VM", "storage-majority-lost on h2 and h3");
    }

    @Test
    void aStallThatPrecedesTheDeathKeepsItsAlerts() {
        stall(1);
        cell.stage.hangStorages(1, 1);
        cell.run(30_000);
        assertThat(reports.status().incidents()).isEmpty();
        assertThat(titles()).containsExactly("storage-majority-lost on h1, h2 and h3");

        cell.stage.powerOff(1);
        cell.run(10_000);
        assertThat(reports.status().incidents()).hasSize(1);
        assertThat(reports.status().alerts()).anyMatch(alert -> AlertCode.STORAGE_MAJORITY_LOST.is(alert.code()));
    }

    @Test
    void aStallOfAllStorageIsOneCriticalAlert() {
        stall(1);
        cell.stage.hangStorages(1, 1);
        cell.run(60_000);

        assertThat(reports.status().verdict()).isEqualTo(Health.CRITICAL);
        assertThat(reports.status().alerts()).singleElement().satisfies(alert -> {
            assertThat(alert.code()).isEqualTo(AlertCode.STORAGE_MAJORITY_LOST.code());
            assertThat(alert.text()).startsWith("No host reaches").containsOnlyOnce("gets no answer");
            assertThat(alert.raisedBy()).containsExactly("h1", "h2", "h3");
        });
        assertThat(reports.history).anyMatch(event -> event.text().contains("[storage-majority-lost]"));
    }

    @Test
    void aHostThatIsCutOffFromEverythingReportsNoOtherAsFailed() {
        cell.stage.hangStorages(1, 1);
        cell.run(5_000);
        cell.stage.cell.faults.cut(0, 1, cell.stage.cell.faults.gates(), 1);
        cell.stage.cell.faults.cut(0, 2, cell.stage.cell.faults.gates(), 1);
        cell.stage.part(1, 2, 1);
        cell.stage.part(1, 3, 1);
        cell.run(7_000);

        assertThat(reports.status().hosts())
                .extracting(HostCondition::state)
                .containsExactly(HostState.UP, HostState.UNREACHABLE, HostState.UNREACHABLE);
        assertThat(reports.status().incidents()).isEmpty();
    }
}
