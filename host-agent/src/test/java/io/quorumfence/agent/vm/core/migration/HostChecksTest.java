package io.quorumfence.agent.vm.core.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.Vitals.Grade;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HostChecksTest {
    private static final String BRIDGE = "interface br0";

    private final HostChecks checks = new HostChecks();
    private long nowNs;

    private void link(String dead, int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            checks.linksRead(Map.of(BRIDGE, dead, "network lan", dead), nowNs);
        }
    }

    private Grade grade(String subject) {
        return checks.all(nowNs).stream()
                .filter(check -> check.subject().equals(subject))
                .findFirst()
                .orElseThrow()
                .grade();
    }

    @Test
    void aFlappingUplinkRaisesOneAlertUntilItIsSteady() {
        for (int i = 0; i < 5; i++) {
            link("eth0", 20);
            assertThat(grade(BRIDGE)).isEqualTo(Grade.FAULTY);
            link("", 20);
            assertThat(grade(BRIDGE)).isEqualTo(Grade.RECOVERING);
            assertThat(checks.alerts(CoreHost.H1, nowNs))
                    .singleElement()
                    .asString()
                    .contains("eth0", BRIDGE, "lan");
        }
        link("", 11);
        assertThat(grade(BRIDGE)).isEqualTo(Grade.SOUND);
        assertThat(checks.alerts(CoreHost.H1, nowNs)).isEmpty();
    }

    @Test
    void timeWithoutAReadingCountsForNothing() {
        link("eth0", 31);
        assertThat(grade(BRIDGE)).isEqualTo(Grade.LASTING);
        nowNs += CoreHost.MINUTE_NS;
        assertThat(grade(BRIDGE)).isEqualTo(Grade.UNKNOWN);
        link("eth0", 1);
        assertThat(grade(BRIDGE)).isEqualTo(Grade.FAULTY);
    }

    @Test
    void aHostThatVmsHaveLeftIsSoundOnlyTenMinutesAfterItsRepair() {
        link("eth0", 31);
        checks.left(List.of(BRIDGE), nowNs);
        link("eth0", 900);
        link("", 599);
        assertThat(grade(BRIDGE)).isEqualTo(Grade.RECOVERING);
        link("", 1);
        assertThat(grade(BRIDGE)).isEqualTo(Grade.SOUND);
    }

    @Test
    void aCommandThatFailsNeitherDrainsNorVouchesForItsHost() {
        for (HostChecks.Verdict verdict : List.of(HostChecks.Verdict.DRAIN, HostChecks.Verdict.FAILED)) {
            for (int i = 0; i < 8; i++) {
                nowNs += TimeUnit.SECONDS.toNanos(5);
                checks.commandEnded(verdict, "at " + i, nowNs);
            }
            boolean drains = verdict == HostChecks.Verdict.DRAIN;
            assertThat(grade(Vitals.DRAIN)).isEqualTo(drains ? Grade.LASTING : Grade.UNKNOWN);
            assertThat(checks.alerts(CoreHost.H1, nowNs))
                    .singleElement()
                    .asString()
                    .contains(drains ? "says drain: at 0" : "health-command-failed");
        }
    }
}
