package io.quorumfence.coordinator.cell.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.gate.core.GateBench;
import io.quorumfence.coordinator.gate.core.HostDouble;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.status.core.CellAccountTest;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the status promises about the next host failures. */
class FailoverStatusTest {
    private final GateBench bench = new GateBench();

    @Test
    void threeProvableHostsSurviveTwoFailuresInTurnAndOneAtOnce() {
        assertThat(status())
                .extracting(FailoverStatus::survives, FailoverStatus::survivesAtOnce)
                .containsExactly(2, 1);
    }

    @Test
    void aCellInShadowModeSurvivesNoFailure() {
        StatusMessage.Terms shadow = new StatusMessage.Terms("shadow", 6_000, 1_000, 2_000, "fifo-lab", false, 2_000);
        bench.hosts.values().forEach(host -> host.ownTerms = shadow);

        assertThat(status().survives()).isZero();
        assertThat(status().limit()).isEqualTo("shadow mode fences no host");
    }

    @Test
    void placementLowersTheCountsAndNeverRaisesThem() {
        assertThat(status().limitedTo(2)).isEqualTo(status());
        assertThat(status().limitedTo(1).limit()).contains("no host after 2 failures");
        assertThat(status().limitedTo(0))
                .extracting(FailoverStatus::survives, FailoverStatus::survivesAtOnce)
                .containsExactly(0, 0);
    }

    @Test
    void anIdleHostThatTimeCannotProveCostsOneFailure() {
        unprovable(bench.h3);
        assertThat(status().survives()).isEqualTo(1);
    }

    @Test
    void aHostWithVmsThatTimeCannotProveLeavesNone() {
        unprovable(bench.h1);
        assertThat(status().survives()).isZero();
        assertThat(status().limit()).contains("h1 could not be fenced");
    }

    @Test
    void namesTheCommandForASilentHostThatBlocksTheNextFailover() {
        bench.silent.add(bench.h3.id);
        unprovable(bench.h3).forEach(HostDouble.View::suspected);
        assertThat(status().survives()).isZero();
        assertThat(CellAccountTest.of(view()).problems().get(0)).contains("run qf host confirm-dead h3 --why TEXT.");
    }

    @Test
    void aProofUnderWayNeedsNoOperatorAndRestoresTheMargin() {
        bench.suspectedByAll(5_000);
        assertThat(status().warnings()).isEmpty();
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        assertThat(status().survives()).isEqualTo(1);
    }

    @Test
    void aStandInVotesOnceEveryAgentCanAskIt() {
        agentAway(bench.h3);
        bench.h1.sees(bench.h3).standInVotes();
        assertThat(status().survives()).isZero();

        bench.h2.sees(bench.h3).standInVotes();
        assertThat(status())
                .extracting(FailoverStatus::survives, FailoverStatus::survivesAtOnce)
                .containsExactly(1, 1);
        assertThat(status().limit()).startsWith("a host without an agent votes only while");
    }

    @Test
    void twoStandInsLetTheLastAgentFenceButDoNotSurviveIt() {
        for (HostDouble host : List.of(bench.h2, bench.h3)) {
            agentAway(host);
            bench.h1.sees(host).standInVotes();
        }
        assertThat(status().survives()).isZero();
        assertThat(CellAccountTest.of(view()).status().verdict()).isEqualTo(Health.DEGRADED);
    }

    private void agentAway(HostDouble host) {
        bench.silent.add(host.id);
        bench.h1.alerts.add(new AgentStatus.Alert("agent-away", "no agent", 0, host.id, List.of()));
    }

    @Test
    void namesTheLongerWaitForALoneHost() {
        bench.silent.addAll(List.of(bench.h1.id, bench.h3.id));
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        bench.record.claim(2, bench.h3, 1, "h2", ClaimStage.PROVEN);
        assertThat(status().limit()).doesNotContain("alone");

        bench.h2.leaseLeftMs = 209_000;
        assertThat(status().limit()).startsWith("h2 is alone. It keeps its VMs for 209 s");
    }

    @Test
    void slowStorageRaisesTheExpectedTimeAndFailedStorageLeavesNoFailover() {
        assertThat(status().expectedMs()).isBetween(14_000L, 15_000L);
        storage(new StatusMessage.Storage("s1", "ok", 10L, 1_000L, null, ""));
        assertThat(status().expectedMs()).isGreaterThan(19_000L);
        storage(new StatusMessage.Storage("s1", "failed", 10L, 1L, null, "EIO"));
        assertThat(status().survives()).isZero();
    }

    private void storage(StatusMessage.Storage worker) {
        bench.hosts.values().forEach(host -> host.storages = List.of(worker));
    }

    private List<HostDouble.View> unprovable(HostDouble host) {
        return bench.hosts.values().stream()
                .filter(other -> other != host)
                .map(other -> other.sees(host).time(false, "unarmed:", null))
                .toList();
    }

    private FailoverStatus status() {
        return FailoverStatus.of(view());
    }

    private CellView view() {
        return bench.statuses().view();
    }
}
