package io.quorumfence.coordinator.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.core.CellHealth.Level;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.model.HostId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The one word that a person reads first. */
class CellHealthTest {
    private static final String UNARMED = "unarmed: the host's last beat promised no expiry";

    private final GateBench bench = new GateBench();

    @Test
    void aHostWithoutVmsIsUnarmedOnPurpose() {
        seenAsNotProvableByTime(bench.h3, UNARMED);
        assertThat(health().level()).isEqualTo(Level.HEALTHY);
    }

    @Test
    void aHostWithVmsThatIsNotArmedIsATrouble() {
        seenAsNotProvableByTime(bench.h1, UNARMED);
        assertThat(health().problems()).singleElement().asString().startsWith("h1 cannot fence itself (" + UNARMED);
    }

    @Test
    void aHostWhoseVmsAreNotAllListedMayHaveSome() {
        bench.h3.vmsComplete = false;
        seenAsNotProvableByTime(bench.h3, UNARMED);
        assertThat(health().level()).isEqualTo(Level.DEGRADED);
    }

    @Test
    void aHostWithoutAWatchdogIsATroubleBeforeItsFirstVm() {
        seenAsNotProvableByTime(bench.h3, "no-watchdog: the host promised no watchdog");
        assertThat(health().level()).isEqualTo(Level.DEGRADED);
    }

    @Test
    void theNextStepInShadowModeIsToEnforce() {
        seenAsNotProvableByTime(bench.h3, "no-watchdog: the host promised no watchdog");
        assertThat(nextSteps()).contains("working watchdog");
        bench.h3.ownTerms = new HostTerms("shadow", 6_000, 1_000, 2_000, "device", false, 2_000);
        assertThat(nextSteps()).contains("qf cell enforce").doesNotContain("working watchdog");
    }

    @Test
    void aLostNetworkIsOneProblemWhoeverReportsIt() {
        bench.hosts.forEach((id, host) -> host.alerts.add(
                new AgentStatus.Alert("network-lost", "as seen by " + id, 0, new HostId("h3"), List.of())));
        assertThat(health().level()).isEqualTo(Level.DEGRADED);
        assertThat(health().problems()).hasSize(1);
    }

    /** Only the agent knows of warnAfter and of a storage's maintenance. */
    @Test
    void aStorageIsAProblemOnceItsAgentSaysSo() {
        bench.h1.storages = List.of(
                new AgentStatus.StorageLane("s1", "ok", 100L, 2L, ""),
                new AgentStatus.StorageLane("s2", "ok", 100L, 2L, ""),
                new AgentStatus.StorageLane("s3", "busy", 1_500L, 2L, ""));
        assertThat(health().level()).isEqualTo(Level.HEALTHY);
        bench.h1.alerts.add(new AgentStatus.Alert("storage-lost", "no answer from s3", 0, new HostId("h1"), List.of()));
        assertThat(health().level()).isEqualTo(Level.DEGRADED);
    }

    private String nextSteps() {
        CellView view = view();
        return CellAlerts.of(view, FailoverOutlook.of(view), VmRefs.listed(view.state())).stream()
                .map(alert -> alert.nextStep())
                .toList()
                .toString();
    }

    private void seenAsNotProvableByTime(HostDouble host, String why) {
        bench.hosts.values().stream()
                .filter(observer -> observer != host)
                .forEach(observer -> observer.sees(host)
                        .time(false, why, null)
                        .terms(new HostTerms(
                                "stop-vms",
                                6_000,
                                1_000,
                                2_000,
                                why.equals(UNARMED) ? "device" : "none",
                                false,
                                2_000)));
    }

    private CellHealth health() {
        return of(view());
    }

    private CellView view() {
        bench.statuses();
        CellState cell = bench.state.cell(GateBench.CELL).orElseThrow();
        return CellView.of(cell, Policies.judgingAtOnce(), bench.nowNs);
    }

    static CellHealth of(CellView view) {
        return CellHealth.of(
                view, CellAlerts.of(view, FailoverOutlook.of(view), VmRefs.listed(view.state())), List.of());
    }
}
