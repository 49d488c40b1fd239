package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.Alerts;
import io.quorumfence.config.Profile;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.observation.EffectObservation.AlertDelivered;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Schedule;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a cell says when it loses one of its networks, storages, fence devices or receivers. */
class RedundancyAlertsTest {
    private final Stage stage =
            Stage.enforcing(Schedule.configs(3, 3, 2, Profile.NORMAL.deadlines(), SelfFenceAction.STOP_VMS, 3, false));

    @BeforeEach
    void settle() {
        stage.run(8_000);
    }

    private List<String> alerts(int host) {
        return Alerts.withSubjects(
                        Objects.requireNonNull(stage.h(host).agent.state()),
                        stage.h(host).nowNs())
                .stream()
                .map(alert -> alert.code() + " " + alert.host())
                .toList();
    }

    private void unplug(int by) {
        stage.cell.cut(stage.h(3), 1, by);
    }

    private void staysFor(long ms, String... expected) {
        stage.await(ms, () -> !alerts(1).equals(List.of(expected)));
        assertThat(alerts(1)).containsExactly(expected);
    }

    private void deviceChecked(boolean ok) {
        stage.h(1)
                .agent
                .offer(new PowerChecked(stage.h(3).id, ok, ok ? PowerAnswer.ON : PowerAnswer.UNKNOWN, "no answer"));
        stage.run(100);
    }

    @Test
    void allHostsNameTheUnpluggedOneUntilItsLinkIsStable() {
        unplug(1);
        stage.run(12_000);
        assertThat(List.of(alerts(1), alerts(2), alerts(3))).containsOnly(List.of("network-lost h3"));
        for (int by : List.of(-1, 1, -1, 1, -1)) {
            unplug(by);
            staysFor(6_000, "network-lost h3");
        }
        stage.run(12_000);
        assertThat(alerts(1)).isEmpty();
    }

    @Test
    void shortCutsAndWorkDuringAHoldRaiseNothing() {
        for (int by : List.of(1, -1, 1, -1)) {
            unplug(by);
            staysFor(6_000);
        }
        stage.ask(1, id -> new RequestObservation.HoldAsked(id, 120_000, "operator"));
        unplug(1);
        stage.run(1_000);
        staysFor(20_000, "failover-suspended h1");
    }

    @Test
    void aDeadHostsLinkAndDeviceArePartOfItsFailure() {
        unplug(1);
        deviceChecked(false);
        stage.run(12_000);
        assertThat(alerts(1)).containsExactly("power-device h3", "network-lost h3");
        stage.powerOff(3);
        stage.run(6_000);
        staysFor(12_000, "host-suspected h3");
    }

    @Test
    void aHostThatWasShutDownMayLoseItsDevice() {
        stage.h(3).goDown();
        stage.run(5_000);
        stage.powerOff(3);
        deviceChecked(false);
        staysFor(20_000);
    }

    @Test
    void aDeviceThatWorkedMustFailTwice() {
        List.of(true, false, true, false).forEach(this::deviceChecked);
        assertThat(alerts(1)).isEmpty();
        deviceChecked(false);
        assertThat(alerts(1)).containsExactly("power-device h3");
    }

    @Test
    void aStorageThatHangsForLongIsAnAlert() {
        stage.hang(1, 0, 1);
        staysFor(4_000);
        stage.run(4_000);
        staysFor(20_000, "storage-lost h1");
    }

    @Test
    void aWorkingReceiverDoesNotHideAFailingOne() {
        stage.h(1).agent.offer(new AlertDelivered("no-lease", false, "webhook: no answer"));
        stage.h(1).agent.offer(new AlertDelivered("no-lease", true, "command"));
        stage.run(100);
        assertThat(alerts(1)).containsExactly("alert-undelivered h1");
        stage.h(1).agent.offer(new AlertDelivered("no-lease", true, "webhook"));
        stage.run(100);
        assertThat(alerts(1)).isEmpty();
    }
}
