package io.quorumfence.coordinator.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellAlerts;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.FailoverStatus;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.gate.core.GateBench;
import io.quorumfence.coordinator.gate.core.HostDouble;
import io.quorumfence.coordinator.gate.core.Policies;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.CellChanges;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Severity;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The verdict, headline and next step that a person reads first. */
public class CellAccountTest {
    private static final String UNARMED = "unarmed: the host's last beat promised no expiry";

    private static final StatusMessage.Terms SHADOW =
            new StatusMessage.Terms("shadow", 6_000, 1_000, 2_000, "device", false, 2_000);

    private final GateBench bench = new GateBench();

    @Test
    void aHostWithoutVmsIsUnarmedOnPurpose() {
        seenAsNotProvableByTime(bench.h3, UNARMED);
        assertThat(health().status().verdict()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void aHostWithVmsThatIsNotArmedIsATrouble() {
        seenAsNotProvableByTime(bench.h1, UNARMED);
        assertThat(health().status().headline()).startsWith("h1 cannot fence itself (" + UNARMED);
    }

    @Test
    void aHostWhoseVmsAreNotAllListedMayHaveSome() {
        bench.h3.vmsComplete = false;
        seenAsNotProvableByTime(bench.h3, UNARMED);
        assertThat(health().status().verdict()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void aHostWithoutAWatchdogIsATroubleBeforeItsFirstVm() {
        seenAsNotProvableByTime(bench.h3, "no-watchdog: the host promised no watchdog");
        assertThat(health().status().verdict()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void theNextStepInShadowModeIsToEnforce() {
        seenAsNotProvableByTime(bench.h3, "no-watchdog: the host promised no watchdog");
        assertThat(nextSteps()).contains("working watchdog");
        bench.h3.ownTerms = SHADOW;
        assertThat(nextSteps()).contains("qf cell enforce").doesNotContain("working watchdog");
    }

    @Test
    void aLostNetworkIsOneProblemWhoeverReportsIt() {
        bench.hosts.forEach((id, host) -> host.alerts.add(
                new AgentStatus.Alert("network-lost", "as seen by " + id, 0, new HostId("h3"), List.of())));
        assertThat(health().status().verdict()).isEqualTo(Health.DEGRADED);
        assertThat(health().problems()).hasSize(1);
    }

    /** Only the agent knows of warnAfter and of a storage's maintenance. */
    @Test
    void aStorageIsAProblemOnceItsAgentSaysSo() {
        bench.h1.storages = List.of(
                new StatusMessage.Storage("s1", "ok", 100L, 2L, null, ""),
                new StatusMessage.Storage("s2", "ok", 100L, 2L, null, ""),
                new StatusMessage.Storage("s3", "busy", 1_500L, 2L, null, ""));
        assertThat(health().status().verdict()).isEqualTo(Health.HEALTHY);
        bench.h1.alerts.add(new AgentStatus.Alert("storage-lost", "no answer from s3", 0, new HostId("h1"), List.of()));
        assertThat(health().status().verdict()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void aDisabledCellIsNotInShadowMode() {
        bench.hosts.values().forEach(host -> host.ownTerms = SHADOW);
        assertThat(health().status().headline()).startsWith("Shadow mode is on for h1, h2 and h3");
        assertThat(health().status().nextStep()).endsWith("qf cell enforce.");
        bench.hosts.forEach((id, host) -> host.alerts.add(new AgentStatus.Alert(
                "cell-disabled", "ann has disabled it on " + id + ", so no VM fails over", 0, id, List.of())));
        CellStatus status = health().status();
        assertThat(status.findings()).extracting(Finding::code).containsExactly("cell-disabled", "no-failover");
        assertThat(status.headline()).startsWith("ann has disabled it on h1, h2 and h3, so");
        assertThat(status.nextStep()).contains("qf cell enable");
    }

    @Test
    void frozenVmsLeadAndAreNotCountedAsRunning() {
        bench.h2.alerts.add(new AgentStatus.Alert("certificate", "expires", 0, bench.h2.id, List.of()));
        bench.h1.alerts.add(new AgentStatus.Alert("vms-frozen", "h1 has frozen its VMs", 0, bench.h1.id, List.of()));
        CellStatus status = health().status();
        assertThat(status.verdict()).isEqualTo(Health.CRITICAL);
        assertThat(status.headline()).isEqualTo("1 VM cannot write: vm. h1 has frozen its VMs.");
        assertThat(status.nextStep()).startsWith("Restore the network");
        assertThat(status.vmCounts().running()).isZero();
        assertThat(status.alerts()).extracting(Alert::severity).containsExactly(Severity.CRITICAL, Severity.WARNING);
    }

    @Test
    void aCellThatWouldNotRecoverIsNotHealthy() {
        CellStatus status = new CellConditions(TimeUnit.NANOSECONDS::toMillis)
                .next(view(), Optional.empty(), Risks.of(0, List.of()), new CoordinatorCensus(List.of()), List.of())
                .status();
        assertThat(status.verdict()).isEqualTo(Health.DEGRADED);
        assertThat(status.headline()).startsWith("The cell would not recover");
    }

    @Test
    void anAlertWhoseVmsChangeIsOneEventUntilItIsOver() {
        CellChanges changes = new CellChanges();
        List<String> kinds = new ArrayList<>();
        for (int vms : List.of(1, 2, 6, 3, 0)) {
            bench.h1.alerts.clear();
            List<VmId> ids = IntStream.range(0, vms)
                    .mapToObj(vm -> new VmId(new UUID(1, vm)))
                    .toList();
            if (vms > 0) {
                bench.h1.alerts.add(new AgentStatus.Alert("vm-unclaimed", vms + " VMs", 0, bench.h1.id, ids));
            }
            changes.next(health(), List.of()).forEach(event -> kinds.add(event.kind()));
        }
        assertThat(kinds).containsExactly("alert", "alert-cleared");
    }

    @Test
    void theAlertsOfLostStorageGiveOneAdvice() {
        assertThat(List.of(AlertCode.VM_DISK_HANGS.remedy(), AlertCode.VMS_WITHOUT_STORAGE.remedy()))
                .allMatch(remedy -> remedy.contains("qf host fence HOST") && !remedy.contains("request its start"));
    }

    private String nextSteps() {
        CellView view = view();
        return CellAlerts.of(view, FailoverStatus.of(view), VmRefs.listed(view.state())).stream()
                .map(alert -> alert.nextStep())
                .toList()
                .toString();
    }

    private void seenAsNotProvableByTime(HostDouble host, String why) {
        bench.hosts.values().stream()
                .filter(observer -> observer != host)
                .forEach(observer -> observer.sees(host)
                        .time(false, why, null)
                        .terms(new StatusMessage.Terms(
                                "stop-vms",
                                6_000,
                                1_000,
                                2_000,
                                why.equals(UNARMED) ? "device" : "none",
                                false,
                                2_000)));
    }

    private CellPicture health() {
        return of(view());
    }

    private CellView view() {
        bench.statuses();
        CellState cell = bench.state.cell(GateBench.CELL).orElseThrow();
        return CellView.of(cell, Policies.judgingAtOnce(), bench.nowNs);
    }

    public static CellPicture of(CellView view) {
        return new CellConditions(TimeUnit.NANOSECONDS::toMillis)
                .next(view, Optional.empty(), Risks.NONE, new CoordinatorCensus(List.of()), List.of());
    }
}
