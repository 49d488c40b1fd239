package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Schedule;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A host that gives its lease up as planned raises no alert about it. One that loses it does. */
class LeavingAlertsTest {
    private final Stage stage =
            Stage.enforcing(Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, 3, false));

    private boolean alertsOfItsLease() {
        return DefaultCell.alerts(stage, 3, "lease-lost") || DefaultCell.alerts(stage, 3, "no-lease");
    }

    private void setMember(boolean add) {
        stage.ask(
                1,
                id -> new RequestObservation.MemberAsked(
                        id, "coordinator", stage.h(3).id, add, false, "operator", "test"));
    }

    @Test
    void anOrderlyShutdownIsNoLostLease() {
        stage.h(3).goDown();

        assertThat(stage.await(4_000, this::alertsOfItsLease)).isFalse();
        assertThat(stage.isProven(3)).isTrue();
    }

    @Test
    void aRemovedHostSaysThatItWasRemoved() {
        setMember(false);

        assertThat(stage.await(8_000, this::alertsOfItsLease)).isFalse();
        assertThat(stage.isGone(3)).isTrue();
        assertThat(DefaultCell.alerts(stage, 3, "host-removed")).isTrue();
    }

    @Test
    void aHostThatLosesItsLeaseWhileItWaitsToLeaveAlerts() {
        stage.vmOn(3);
        stage.h(3).goDown();
        stage.isolate(3, 1);

        assertThat(stage.await(8_000, () -> DefaultCell.alerts(stage, 3, "lease-lost")))
                .isTrue();
    }

    @Test
    void aHostThatWasAddedAgainAlertsAsBefore() {
        setMember(false);
        assertThat(stage.await(8_000, () -> stage.isGone(3))).isTrue();
        setMember(true);
        assertThat(stage.await(8_000, () -> stage.leaseLives(3))).isTrue();
        stage.isolate(3, 1);

        assertThat(stage.await(8_000, this::alertsOfItsLease)).isTrue();
    }

    private static Stage shutDown(long lingerMs) {
        Stage cell = Stage.enforcing(
                Schedule.configs(3, 3, 1, Profile.NORMAL.deadlines(), SelfFenceAction.STOP_VMS, 3, false));
        cell.run(8_000);
        cell.h(3).goDown();
        assertThat(cell.await(
                        10_000,
                        () -> CoreView.of(Objects.requireNonNull(cell.h(3).agent.state()))
                                .isDown()))
                .isTrue();
        cell.run(lingerMs);
        cell.powerOff(3);
        return cell;
    }

    /** An older agent ends before its beat shows the new record. */
    @Test
    void aPeerThatHasNotReadOfAShutdownRaisesNoAlert() {
        Stage cell = shutDown(0);
        assertThat(cell.await(20_000, () -> DefaultCell.alerts(cell, 1, "host-suspected")))
                .isFalse();
    }

    @Test
    void oneMoreBeatAfterAShutdownPreventsTheSuspicion() {
        Stage cell = shutDown(1_500);
        assertThat(cell.await(20_000, () -> cell.isSuspectedBy(3, 1))).isFalse();
    }
}
