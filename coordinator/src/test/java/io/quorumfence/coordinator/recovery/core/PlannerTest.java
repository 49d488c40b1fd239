package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.DiskAlerts;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.CellId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.State;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannerTest {
    private static final VmPolicy APART = new VmPolicy(null, null, null, List.of("db"), null);

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @BeforeEach
    void loseH1() {
        rig.set(H1, Health.GONE);
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING, FIT, 0",
        "RUNNING, UNFIT, 0",
        "RUNNING, GONE, 1",
        "CRASHED, FIT, 1",
        "LOST, FIT, 1",
        "STOPPED, GONE, 0",
        "VANISHED, GONE, 0"
    })
    void asksOnlyForVmsThatEndedAgainstTheirOwnersWill(State state, Health host, int asks) {
        rig.catalog.merge(rig.vm(H1).ended(state));
        rig.set(H1, host);
        assertThat(rig.asks(3)).hasSize(asks);
    }

    @Test
    void aRemovedHostIsNotNamedAsFailed() {
        rig.vm(H1);
        rig.set(H2, Health.GONE);
        rig.removed.add(H2);
        rig.set(H3, Health.UNFIT);
        rig.run(3);
        assertThat(rig.planner.statuses().toString())
                .contains("h3 is not ready")
                .doesNotContain("h2");
    }

    @Test
    void aRebootedHostTakesItsVmBack() {
        rig.vm(H3);
        rig.hosts.put(H3, new CellFacts.Host(Health.FIT, new UUID(0, 2), true, Set.of()));
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @Test
    void waitsBrieflyForARebootedHostThatIsNotReady() {
        rig.vm(H3);
        rig.hosts.put(H3, new CellFacts.Host(Health.UNFIT, new UUID(0, 2), true, Set.of()));
        assertThat(rig.run(10)).isEmpty();
        assertThat(rig.destinations(1)).containsExactly(H2);
    }

    @Test
    void aVmIsNotShownAsRunningWhileItsRebootedHostJoins() {
        VmEntry vm = rig.vm(H3);
        rig.hosts.put(
                H3,
                new CellFacts.Host(Health.UNFIT, PlannerRig.BOOT, true, Set.of(), false, DiskAlerts.NONE, true, true));

        assertThat(rig.run(3)).isEmpty();

        assertThat(rig.status(vm).phase()).isEqualTo(VmStatus.Phase.WAITING);
        assertThat(rig.status(vm).code()).isEqualTo("host-booting");
    }

    @Test
    void noPolicyMovesAVmThatItsHostStartsAtBoot() {
        VmPolicy onH3 = new VmPolicy(null, null, List.of(H3), null, null);
        VmEntry vm = rig.vm(H1, new VmProfile("a", 1, List.of(), onH3, false, "", true, List.of()));
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).detail()).contains("autostart");
    }

    @Test
    void leavesIgnoredAndOptedOutVmsAlone() {
        rig.ignored.add(rig.vm(H1).vm());
        rig.vm(H1, 1, new VmPolicy(false, null, null, null, null));
        assertThat(rig.run(20)).isEmpty();
        assertThat(rig.alerts()).isEmpty();
    }

    @Test
    void restartsNothingInManualMode() {
        PlannerRig manual = new PlannerRig(RecoverySettings.Mode.MANUAL);
        manual.catalog.merge(manual.vm(H1).ended(State.CRASHED));
        assertThat(manual.run(3)).isEmpty();
    }

    @Test
    void scarceMemoryGoesToTheHigherPriority() {
        rig.vm(H2, 3_000, VmPolicy.UNSET);
        VmEntry low = rig.vm(H1, 3_000, VmPolicy.UNSET);
        VmEntry high = rig.vm(H1, 3_000, new VmPolicy(null, 5, null, null, null));
        assertThat(rig.asks(12))
                .containsExactly(new StartQuestion(high.vm(), H1, H3, List.of(), new CellId("c"), 5, true));
        assertThat(rig.status(low).detail()).contains("h2 and h3 have 1096 MiB of memory free, 3000 MiB are needed");
        assertThat(rig.alerts()).containsExactly("recovery-at-risk", "recovery-blocked");
    }

    @Test
    void avoidsAHostThatLacksANetworkOrIsNotAllowedOrRunsAGroupMate() {
        rig.capacities.put(
                H2, new Capacity("", 99_999, 99_999, List.of("network lan"), List.of(), RecoveryCalls.Survey.EMPTY));
        rig.vm(H2, 1, APART);
        rig.vm(H1, new VmProfile("a", 1, List.of("network lan"), VmPolicy.UNSET, false, "", false, List.of()));
        rig.vm(H1, 1, new VmPolicy(null, null, List.of(H3), null, null));
        rig.vm(H1, 1, APART);
        rig.vm(H1, 1, VmPolicy.UNSET);
        assertThat(rig.destinations(1)).containsExactly(H3, H3, H3, H2);
    }

    @Test
    void movesAPinnedVmOnlyWhereItsPolicyNamesHosts() {
        VmEntry vm = rig.vm(
                H1, new VmProfile("a", 1, List.of(), VmPolicy.UNSET, false, "its disk is local", false, List.of()));
        assertThat(rig.run(1)).isEmpty();
        rig.catalog.merge(new Catalog.Changes(
                List.of(),
                List.of(new Catalog.Policy(vm.vm(), 1, new VmPolicy(null, null, List.of(H3), null, null))),
                List.of()));
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @Test
    void retriesThenTriesElsewhereThenHoldsWithTheReason() {
        VmEntry vm = rig.vm(H1);
        rig.fail(vm, H3, Kind.START, 1);
        assertThat(rig.destinations(6)).containsExactly(H3);
        rig.fail(vm, H3, Kind.START, 1);
        assertThat(rig.destinations(6)).containsExactly(H2);
        rig.fail(vm, H2, Kind.START, 2);
        assertThat(rig.destinations(6)).isEmpty();
        assertThat(rig.status(vm).detail()).startsWith("libvirt's reason (failed 2 times on h2");
        assertThat(rig.alerts()).containsExactly("recovery-held");
    }

    @Test
    void anEarlierFailedMigrationIsNotGivenAsTheReasonOfARestart() {
        VmEntry vm = rig.vm(H1);
        rig.fail(vm, H3, Kind.MIGRATION, 1);
        assertThat(rig.destinations(2)).hasSize(1);
        assertThat(rig.status(vm).detail()).doesNotContain("libvirt's reason");
    }

    @Test
    void waitsOutAnImageLock() {
        VmEntry vm = rig.vm(H1);
        rig.fail(vm, H3, Kind.IMAGE_LOCK, 20);
        assertThat(rig.destinations(4)).isEmpty();
        assertThat(rig.destinations(2)).containsExactly(H3);
        assertThat(rig.status(vm).code()).isEqualTo("image-locked");
    }

    @Test
    void holdsAVmThatKeepsCrashingUntilItIsCleared() {
        VmEntry vm = rig.vm(H2);
        for (int i = 0; i < 4; i++) {
            vm = vm.started(vm.at(), vm.profile()).ended(State.CRASHED);
        }
        rig.catalog.merge(vm);
        assertThat(rig.run(1)).isEmpty();
        rig.catalog.merge(vm.cleared());
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void spacesStartsOutWhileStorageIsSlow() {
        IntStream.range(0, 10).forEach(n -> rig.vm(H1));
        rig.latencyMs = 2_000;
        assertThat(rig.asks(8)).hasSize(2);
        rig.latencyMs = 5;
        assertThat(rig.asks(6)).hasSize(8);
    }

    @Test
    void asksForOneVmBeforeTheProofWhileStorageIsSlow() {
        IntStream.range(0, 10).forEach(n -> rig.vm(H1));
        rig.latencyMs = 2_000;
        rig.set(H1, Health.SUSPECTED);
        assertThat(rig.asks(8)).hasSize(1);
        rig.set(H1, Health.GONE);
        assertThat(rig.asks(3)).isEmpty();
        assertThat(rig.asks(2)).hasSize(1);
    }

    @Test
    void usesTheOlderOfTwoConflictingDirectPermits() {
        VmEntry first = rig.vm(H1, 1, APART);
        rig.grantDirect(first, H3);
        rig.grantDirect(rig.vm(H1, 1, APART), H3);
        assertThat(rig.run(10)).containsOnly(PlannerRig.order(H3, first, 1));
    }

    @Test
    void startsNothingOfAHostThatWasOnlySuspected() {
        VmEntry vm = rig.vm(H1);
        rig.set(H1, Health.SUSPECTED);
        assertThat(rig.asks(1)).hasSize(1);
        rig.set(H1, Health.FIT);
        rig.grant(vm, H2);
        assertThat(rig.run(10))
                .hasExactlyElementsOfTypes(RecoveryCommand.CancelRequest.class, RecoveryCommand.DropPermit.class);
    }

    @Test
    void usesTheOlderOfTwoConflictingPermitsOfOtherCoordinators() {
        VmEntry first = rig.vm(H1, 1, APART);
        rig.grant(first, H3);
        rig.grant(rig.vm(H1, 1, APART), H3);
        assertThat(rig.run(1)).containsExactly(PlannerRig.order(H3, first, 1));
    }

    @Test
    void backsOffAfterRefusalsUnderOneRequestId() {
        rig.vm(H1);
        rig.verdict = new Verdict.Refuse(Reason.NO_RECORD, "", List.of());
        List<RecoveryCommand> asks = rig.run(60);
        assertThat(asks).hasSizeBetween(5, 9).containsOnly(asks.get(0));
    }

    @Test
    void waitsForTheCatalogOfEveryFitHostButNotForEver() {
        rig.vm(H1);
        rig.capacities.remove(H2);
        assertThat(rig.run(10)).isEmpty();
        assertThat(rig.destinations(2)).containsExactly(H3);
    }

    @Test
    void drainsTwoAtATimeAndPlacesNothingThere() {
        IntStream.range(0, 3).forEach(n -> rig.vm(H2, 0, VmPolicy.UNSET));
        rig.catalog.merge(new Catalog.Changes(List.of(), List.of(), List.of(new Catalog.Drain(H2, 1, true, "me", ""))));
        assertThat(rig.run(2)).hasSize(2).hasOnlyElementsOfType(RecoveryCommand.MigrateVm.class);
        rig.vm(H1);
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @Test
    void thePlanIsWhatALossThenDoes() {
        rig.set(H1, Health.FIT);
        IntStream.range(0, 6).forEach(n -> rig.vm(H1, 700L * n, VmPolicy.UNSET));
        rig.run(1);
        List<VmStatus> plan = rig.planner.planLoss(H1, rig.facts(), 0);
        rig.set(H1, Health.GONE);
        assertThat(plan).extracting(VmStatus::code).contains("no-host");
        assertThat(rig.destinations(1))
                .isNotEmpty()
                .isEqualTo(plan.stream()
                        .map(VmStatus::destination)
                        .filter(Objects::nonNull)
                        .toList());
    }
}
