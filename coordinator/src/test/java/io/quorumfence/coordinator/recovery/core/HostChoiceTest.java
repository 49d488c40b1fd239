package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static io.quorumfence.coordinator.recovery.core.Policies.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Balloons, crashes, failed hosts and CPU load in the choice of a host. */
class HostChoiceTest {
    private PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @ParameterizedTest
    @CsvSource({"100, 768, 0", "300, 768, 1", "300, 255, 0"})
    void aBalloonCountsOnlyWithOvercommit(int percent, long availableMiB, int starts) {
        onlyH2(percent, availableMiB);
        rig.catalog.merge(withBalloon(rig.vm(H1, 1_024, NONE), 256));
        assertThat(rig.asks(1)).hasSize(starts);
    }

    @Test
    void theCeilingStillCountsAgainstTheCommitLimit() {
        onlyH2(150, 4_000);
        rig.catalog.merge(withBalloon(rig.vm(H1, 8_000, NONE), 256));
        assertThat(rig.asks(1)).isEmpty();
    }

    @Test
    void memoryThatABootingVmHasNotTouchedIsNotGivenAwayAgain() {
        onlyH2(300, 3_000);
        VmEntry first = rig.vm(H1, 2_000, NONE);
        rig.vm(H1, 2_000, NONE);
        rig.grant(first, H2);
        rig.run(1);
        rig.permits.clear();
        rig.arrive(first.vm(), H2);
        rig.host(H2, 4_096, 2_900, 0, new HostUsage.Vm(first.vm(), 100, 0));
        assertThat(rig.asks(55)).isEmpty();
        assertThat(rig.asks(10)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 0, h1", "2, 3, 2, h2", "3, 3, 4, h2", "1, 1, 0, h2", "40, 99, 64, h2"})
    void aCrashingVmPausesAndTriesAnotherHost(int crashes, int maxRestarts, int pauseS, String host) {
        VmEntry vm = rig.vm(H1, 1, new VmPolicy(null, null, null, null, maxRestarts));
        for (int i = 0; i < crashes; i++) {
            vm = vm.started(vm.at(), vm.profile()).ended(VmEntry.State.CRASHED);
        }
        rig.catalog.merge(vm);
        assertThat(rig.asks(pauseS)).isEmpty();
        assertThat(rig.destinations(1)).containsExactly(new HostId(host));
    }

    @ParameterizedTest
    @CsvSource({"false, 5, h3", "false, 601, h2", "true, 5, h2"})
    void aHostComesLastAfterAFailureButNotAfterMaintenance(boolean drained, int laterS, String host) {
        rig.vm(H1);
        rig.vm(H3);
        rig.run(1);
        drainH2(1, drained);
        rig.run(1);
        rig.set(H2, CellFacts.Health.GONE);
        rig.run(1);
        rig.set(H2, CellFacts.Health.FIT);
        drainH2(2, false);
        rig.run(laterS);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(new HostId(host));
    }

    @ParameterizedTest
    @CsvSource({"4000, h3", "2000, h2"})
    void cpuLoadDecidesAmongHostsWithAboutTheSameRoom(long roomMiB, String host) {
        rig.host(H2, 4_096, 4_096, 80);
        rig.host(H3, roomMiB, roomMiB, 10);
        rig.vm(H1);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(new HostId(host));
    }

    private void drainH2(long revision, boolean drained) {
        rig.catalog.merge(
                new Catalog.Changes(List.of(), List.of(), List.of(new Catalog.Drain(H2, revision, drained, "me", ""))));
    }

    private void onlyH2(int percent, long availableMiB) {
        rig = new PlannerRig(new RecoverySettings(
                RecoverySettings.Mode.RESTART,
                512,
                percent,
                Duration.ofSeconds(1),
                RecoveryCalls.Transport.SSH,
                "",
                false,
                RecoverySettings.Moves.NONE));
        rig.host(H2, 4_096, availableMiB, 0);
        rig.set(H1, CellFacts.Health.GONE);
        rig.set(H3, CellFacts.Health.GONE);
    }

    private static VmEntry withBalloon(VmEntry entry, long sizeMiB) {
        List<Part> parts = List.of(Balloon.part(sizeMiB, true));
        return entry.described(
                entry.profile(), new Machine(entry.home(), "", parts, false, false, null, false, List.of()));
    }
}
