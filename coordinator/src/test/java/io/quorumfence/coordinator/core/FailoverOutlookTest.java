package io.quorumfence.coordinator.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.model.ClaimStage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the status promises about the next host failures. */
class FailoverOutlookTest {
    private final GateBench bench = new GateBench();

    @Test
    void threeProvableHostsSurviveTwoFailuresInTurnAndOneAtOnce() {
        assertThat(outlook())
                .extracting(FailoverOutlook::survives, FailoverOutlook::survivesAtOnce)
                .containsExactly(2, 1);
    }

    @Test
    void aCellInShadowModeSurvivesNoFailure() {
        HostTerms shadow = new HostTerms("shadow", 6_000, 1_000, 2_000, "fifo-lab", false, 2_000);
        bench.hosts.values().forEach(host -> host.ownTerms = shadow);

        assertThat(outlook().survives()).isZero();
        assertThat(outlook().limit()).isEqualTo("shadow mode fences no host");
    }

    @Test
    void placementLowersTheCountsAndNeverRaisesThem() {
        assertThat(outlook().limitedTo(2)).isEqualTo(outlook());
        assertThat(outlook().limitedTo(1).limit()).contains("no host after 2 failures");
        assertThat(outlook().limitedTo(0))
                .extracting(FailoverOutlook::survives, FailoverOutlook::survivesAtOnce)
                .containsExactly(0, 0);
    }

    @Test
    void anIdleHostThatTimeCannotProveCostsOneFailure() {
        unprovable(bench.h3);
        assertThat(outlook().survives()).isEqualTo(1);
    }

    @Test
    void aHostWithVmsThatTimeCannotProveLeavesNone() {
        unprovable(bench.h1);
        assertThat(outlook().survives()).isZero();
        assertThat(outlook().limit()).contains("h1 could not be fenced");
    }

    @Test
    void namesTheCommandForASilentHostThatBlocksTheNextFailover() {
        bench.silent.add(bench.h3.id);
        unprovable(bench.h3).forEach(HostDouble.View::suspected);
        assertThat(outlook().survives()).isZero();
        assertThat(CellHealthTest.of(view()).problems().get(0)).contains("run qf host confirm-dead h3 --why TEXT.");
    }

    @Test
    void aProofUnderWayNeedsNoOperatorAndRestoresTheMargin() {
        bench.suspectedByAll(5_000);
        assertThat(outlook().warnings()).isEmpty();
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        assertThat(outlook().survives()).isEqualTo(1);
    }

    @Test
    void aStandInVotesOnceEveryAgentCanAskIt() {
        agentAway(bench.h3);
        bench.h1.sees(bench.h3).standInVotes();
        assertThat(outlook().survives()).isZero();

        bench.h2.sees(bench.h3).standInVotes();
        assertThat(outlook())
                .extracting(FailoverOutlook::survives, FailoverOutlook::survivesAtOnce)
                .containsExactly(1, 1);
        assertThat(outlook().limit()).startsWith("a host without an agent votes only while");
    }

    @Test
    void twoStandInsLetTheLastAgentFenceButDoNotSurviveIt() {
        for (HostDouble host : List.of(bench.h2, bench.h3)) {
            agentAway(host);
            bench.h1.sees(host).standInVotes();
        }
        assertThat(outlook().survives()).isZero();
        assertThat(CellAlerts.critical(view())).isEmpty();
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
        assertThat(outlook().limit()).doesNotContain("alone");

        bench.h2.leaseLeftMs = 209_000;
        assertThat(outlook().limit()).startsWith("h2 is alone. It keeps its VMs for 209 s");
    }

    @Test
    void slowStorageRaisesTheExpectedTimeAndFailedStorageLeavesNoFailover() {
        assertThat(outlook().expectedMs()).isBetween(14_000L, 15_000L);
        storage(new AgentStatus.StorageLane("s1", "ok", 10L, 1_000L, ""));
        assertThat(outlook().expectedMs()).isGreaterThan(19_000L);
        storage(new AgentStatus.StorageLane("s1", "failed", 10L, 1L, "EIO"));
        assertThat(outlook().survives()).isZero();
    }

    private void storage(AgentStatus.StorageLane lane) {
        bench.hosts.values().forEach(host -> host.storages = List.of(lane));
    }

    private List<HostDouble.View> unprovable(HostDouble host) {
        return bench.hosts.values().stream()
                .filter(other -> other != host)
                .map(other -> other.sees(host).time(false, "unarmed:", null))
                .toList();
    }

    private FailoverOutlook outlook() {
        return FailoverOutlook.of(view());
    }

    private CellView view() {
        return bench.statuses().view();
    }
}
