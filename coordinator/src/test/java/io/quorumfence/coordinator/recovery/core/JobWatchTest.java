package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls.OverdueJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JobWatchTest {
    private static final OverdueJob SCAN = new OverdueJob("cannot list its VMs: slow", null, "vm-list-incomplete");

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
    private final JobWatch jobs = new JobWatch();
    private long nowNs;

    /** The hosts that get an alert when h2 and h3 have reported this job for so long. */
    private List<String> blamed(OverdueJob job, Set<HostId> busy, int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            jobs.reported(H1, List.of(), nowNs);
            List.of(H2, H3).forEach(host -> jobs.reported(host, List.of(job), nowNs));
            jobs.observe(Optional.of(rig.facts()), true, busy, nowNs);
        }
        List<Alert> alerts = new ArrayList<>();
        jobs.addAlerts(alerts, nowNs);
        return alerts.stream().map(alert -> String.valueOf(alert.host())).toList();
    }

    @Test
    void startsExcuseAHostOnlyIfItWasInOrderBefore() {
        assertThat(blamed(SCAN, Set.of(H2), 120)).containsExactly("h3");
        assertThat(jobs.fault(H2)).isEmpty();
        assertThat(blamed(SCAN, Set.of(H3), 5)).containsExactly("h2", "h3");
    }

    @Test
    void aSourceThatAllReadersFailOnGetsTheOneAlert() {
        OverdueJob feed = new OverdueJob("cannot fetch the VM catalog from h1: HTTP 500", H1, "network-lost");
        assertThat(blamed(feed, Set.of(), 45)).containsExactly("h1");
        assertThat(jobs.fault(H2)).isEmpty();

        rig.set(H1, CellFacts.Health.GONE);
        assertThat(blamed(feed, Set.of(), 1)).isEmpty();
        rig.set(H1, CellFacts.Health.FIT);
        assertThat(blamed(feed, Set.of(), 20)).isEmpty();
    }

    @Test
    void feedsThatFailOnANetworkWithAWrongMtuAddToItsAlert() {
        blamed(new OverdueJob("cannot fetch the VM catalog from h1: timed out", H1, "network-lost"), Set.of(), 45);
        List<Alert> alerts =
                new ArrayList<>(List.of(new Alert("network-mtu", "Lost.", "", "h1", List.of(), List.of())));
        jobs.addAlerts(alerts, nowNs);
        assertThat(alerts)
                .singleElement()
                .satisfies(alert -> assertThat(alert.text()).contains("Lost.", "timed out"));
    }

    @Test
    void aHostWithoutOverdueJobsIsCountedOn() {
        rig.run(120);
        List<Alert> alerts = new ArrayList<>();
        rig.planner.jobs().addAlerts(alerts, TimeUnit.SECONDS.toNanos(120));
        assertThat(alerts).isEmpty();
        assertThat(rig.planner.jobs().fault(H2)).isEmpty();
    }
}
