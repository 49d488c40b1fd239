package io.quorumfence.coordinator.cell.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.gate.core.GateBench;
import io.quorumfence.coordinator.gate.core.HostDouble;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What operators and callers of the gate are told about a hold. */
class CellHoldTest {
    private final GateBench bench = new GateBench();

    private CellStatus status() {
        bench.passMs(4_000).statuses();
        return new CellConditions(TimeUnit.NANOSECONDS::toMillis)
                .next(bench.view(), Optional.empty(), Risks.NONE, new CoordinatorCensus(List.of()), List.of())
                .status();
    }

    private void holdAll() {
        bench.hosts.values().forEach(host -> host.hold = new StatusMessage.Hold(900_000, true));
        bench.statuses();
    }

    private void h1IsSilent(long leaseMs, String refusal) {
        bench.silent.add(bench.h1.id);
        for (HostDouble peer : List.of(bench.h2, bench.h3)) {
            peer.sees(bench.h1)
                    .aged(3_000L, 3_000L)
                    .suspected()
                    .terms(new StatusMessage.Terms("stop-vms", leaseMs, 1_000, 2_000, "device", true, 2_000))
                    .time(true, "armed", leaseMs + 5_000)
                    .lastRefusal(refusal);
        }
    }

    @Test
    void aHoldIsRememberedWhileNoAgentAnswersAndEndsByItself() {
        holdAll();
        assertThat(CellFacts.of(bench.view()).orElseThrow().onHold()).isTrue();
        assertThat(status().failover().survives()).isZero();
        bench.silent.addAll(bench.hosts.keySet());
        bench.passMs(296_000);
        assertThat(status().summary()).contains("Failover is suspended for another 10 min: the cell is on hold.");
        bench.passMs(600_000);
        assertThat(status().failover().suspendedForMs()).isNull();
    }

    @Test
    void aPartialHoldNamesTheHostsThatItDoesNotProtect() {
        bench.h1.hold = new StatusMessage.Hold(900_000, false);
        bench.h2.hold = new StatusMessage.Hold(60_000, true);
        assertThat(status().summary().get(0))
                .contains("15 min for h1 and h2. h3 is not on hold.", "confirmed the hold of h1", "sooner on h2");
    }

    @Test
    void aNewCoordinatorLearnsFromPeersThatASilentHostMissedTheRelease() {
        h1IsSilent(603_000, "failover-suspended: fencing waits");
        assertThat(status().summary())
                .containsExactly(
                        "Failover is suspended for another 10 min for h1. h2 and h3 are not on hold.",
                        "h1 fell silent 3 s ago and may still be running."
                                + " If it stays silent, 1 VM can start elsewhere in about 10 min.");
        assertThat(bench.ask().text()).contains("a hold suspends its failover for another 10 min");
        assertThat(bench.runMs(200_000).verdict())
                .isInstanceOfSatisfying(
                        Verdict.Refuse.class, no -> assertThat(no.reason()).isEqualTo(Reason.FAILOVER_SUSPENDED));

        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        assertThat(status().failover().suspendedForMs()).isNull();
    }

    @Test
    void aHostWithoutAHoldWaitsForThatOfItsPeers() {
        holdAll();
        h1IsSilent(6_000, "");
        assertThat(status().incidents().get(0).headline()).endsWith("in about 15 min.");
    }

    @Test
    void neitherALongLeaseNorAnOldRefusalIsAHold() {
        h1IsSilent(600_000, "");
        assertThat(status().failover().suspendedForMs()).isNull();
        h1IsSilent(6_000, "failover-suspended: fencing waits");
        assertThat(status().failover().suspendedForMs()).isNull();
    }

    @Test
    void aNewerHeartbeatShowsAReleaseThroughAnotherCoordinator() {
        holdAll();
        bench.hosts.values().forEach(host -> host.hold = null);
        bench.silent.add(bench.h1.id);
        assertThat(status().failover().suspendedForMs()).isNull();
    }
}
