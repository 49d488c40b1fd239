package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate;
import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate.Basis;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.MigrationReport.Link;
import io.quorumfence.model.recovery.MigrationReport.Size;
import io.quorumfence.model.recovery.MigrationReport.Transfer;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Abort;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmPolicy;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The orders, limits and estimates of migrations. The simulator's migration scripts play them out. */
class MigrationPlanningTest {
    private static final long GIB = 1_024;
    private static final Link GIGABIT = new Link("a", 1_000L, null);

    private final PlannerRig rig = new PlannerRig(with(new RecoverySettings.Moves(
            RecoverySettings.ReturnVms.MAINTENANCE, Duration.ofMinutes(10), true, Duration.ofSeconds(5))));

    private RecoveryCalls.@Nullable Shutdown shutdown;

    @BeforeEach
    void largeHosts() {
        Stream.of(H1, H2, H3).forEach(host -> report(host, 1_024 * GIB, GIGABIT, List.of()));
    }

    private void report(HostId host, long totalMiB, Link link, List<Size> sizes, Transfer... transfers) {
        List<Migrate> orders = Stream.of(transfers)
                .map(transfer -> new Migrate(transfer.vm(), H2, RecoveryCalls.Transport.SSH, "", false, null))
                .toList();
        RecoveryCalls.Survey survey = new RecoveryCalls.Survey(
                        List.of(), List.of(), null, null, null, shutdown, null, null, null)
                .with(new MigrationReport(List.of(transfers), List.of(link), sizes, null));
        String trouble = shutdown == null ? "" : "is shutting down";
        rig.capacities.put(host, new Capacity(trouble, totalMiB, totalMiB, List.of(), orders, survey));
    }

    private void sending(VmEntry vm, long remainingMiB, int throttle) {
        long total = vm.profile().memoryMiB() << 20;
        long remaining = remainingMiB << 20;
        report(
                H1,
                1_024 * GIB,
                GIGABIT,
                List.of(),
                new Transfer(vm.vm(), total, remaining, total - remaining, 115_000_000, 0, throttle, 300, 1, 0, null));
    }

    private VmEntry vm(long memoryMiB) {
        return rig.vm(H1, memoryMiB, VmPolicy.UNSET);
    }

    private void drain() {
        rig.catalog.merge(new Catalog.Changes(List.of(), List.of(), List.of(new Catalog.Drain(H1, 1, true, "me", ""))));
    }

    private List<Migrate> orders(int seconds) {
        return rig.run(seconds).stream()
                .flatMap(command ->
                        command instanceof RecoveryCommand.MigrateVm move ? Stream.of(move.order()) : Stream.empty())
                .toList();
    }

    private List<VmId> ordered(int seconds) {
        return orders(seconds).stream().map(Migrate::vm).toList();
    }

    private MigrationEstimate estimate() {
        rig.run(1);
        return rig.planner.estimate(H1, rig.planner.planDrain(H1, rig.facts(), 0));
    }

    @Test
    void thePlanNamesAVmThatItsHostWouldNotMigrateAndADrainStillTriesIt() {
        VmEntry glass = vm(GIB);
        VmEntry app = vm(GIB);
        RecoveryCalls.Survey survey = RecoveryCalls.Survey.EMPTY.with(new MigrationReport(
                List.of(), List.of(GIGABIT), List.of(), List.of(new RecoveryCalls.Obstacle(glass.vm(), "refuses it"))));
        rig.capacities.put(H1, new Capacity("", 8 * GIB, 8 * GIB, List.of(), List.of(), survey));
        rig.run(1);

        assertThat(rig.planner.planDrain(H1, rig.facts(), 0))
                .filteredOn(vm -> vm.phase() == VmStatus.Phase.BLOCKED)
                .singleElement()
                .returns(glass.vm(), VmStatus::vm)
                .returns("h1 refuses it", VmStatus::detail);
        drain();
        assertThat(ordered(1)).containsExactlyInAnyOrder(glass.vm(), app.vm());
    }

    @Test
    void sendsTheLimitsOfTheSettings() {
        vm(GIB);
        drain();
        assertThat(orders(1)).extracting(Migrate::limits).containsExactly(new Migrate.Limits(5_000, 60_000));
    }

    @Test
    void aReturnGivesUpSoonerThanAMoveThatTheOwnerAskedFor() {
        VmEntry away = vm(GIB);
        VmEntry.Location before = new VmEntry.Location(H2, PlannerRig.BOOT, 1);
        rig.merge(new VmOrigin(away.vm(), 1, before, H1, List.of(new VmOrigin.Home(H2, VmOrigin.Cause.REQUESTED))));
        VmEntry chosen = vm(GIB);
        rig.merge(rig.catalog.origin(chosen).assigned(chosen, H3));
        assertThat(orders(7))
                .extracting(order -> order.limitsOrDefault().stallMs())
                .containsExactly(20_000L, 60_000L);
    }

    @Test
    void triesNoOtherHostAfterAnAbortUntilTheVmIsCleared() {
        VmEntry db = vm(GIB).aborted(H2, Abort.OPERATOR, "by hand");
        rig.catalog.merge(db);
        drain();
        assertThat(ordered(30)).isEmpty();
        assertThat(rig.status(db).code()).isEqualTo("migration-aborted");
        assertThat(rig.status(db).detail()).isEqualTo("its migration to h2 was aborted by an operator: by hand");
        assertThat(rig.alerts()).contains("recovery-blocked");
        rig.catalog.merge(db.cleared());
        assertThat(ordered(1)).containsExactly(db.vm());
    }

    @Test
    void triesAnotherHostIfTheAbortBlamesTheDestination() {
        rig.catalog.merge(vm(GIB).aborted(H2, Abort.AGENT, "h2 was not ready for the VM after 10 min"));
        drain();
        assertThat(orders(1)).extracting(Migrate::destination).containsExactly(H3);
    }

    @Test
    void aSmallerVmOvertakesOneThatWouldShareTheLinkToTheEnd() {
        VmEntry first = vm(64 * GIB);
        VmEntry second = vm(60 * GIB);
        VmEntry small = vm(8 * GIB);
        drain();
        assertThat(ordered(1)).containsExactly(first.vm(), small.vm());
        assertThat(rig.status(second).phase()).isEqualTo(VmStatus.Phase.WAITING);
    }

    @Test
    void aVmThatOvertakesLeavesTheRoomOfOneThatWaits() {
        report(H2, 125 * GIB, GIGABIT, List.of());
        report(H3, GIB, GIGABIT, List.of());
        VmEntry first = vm(64 * GIB);
        vm(60 * GIB);
        VmEntry small = vm(8 * GIB);
        drain();
        assertThat(ordered(1)).containsExactly(first.vm());
        assertThat(rig.status(small).code()).isEqualTo("not-migrated");
    }

    @Test
    void nothingBeginsBesideAThrottledGuest() {
        VmEntry db = vm(64 * GIB);
        VmEntry tiny = vm(128);
        drain();
        sending(db, 30 * GIB, 20);
        assertThat(ordered(5)).isEmpty();
        assertThat(rig.status(tiny).detail()).contains("needs the whole link");
        sending(db, 30 * GIB, 0);
        assertThat(ordered(1)).containsExactly(tiny.vm());
    }

    @Test
    void estimatesFromUsedMemoryAndTheSlowerOfLinkAndMeasurement() {
        VmEntry db = vm(256 * GIB);
        assertThat(estimate()).isEqualTo(new MigrationEstimate(2_392_242, 256L << 30, 115_000_000, Basis.LINK));
        report(H1, GIB, new Link("a", 25_000L, null), List.of(new Size(db.vm(), 10 * GIB)));
        assertThat(estimate()).isEqualTo(new MigrationEstimate(95_368, 10L << 30, 115_000_000, Basis.LINK));
        report(H1, GIB, new Link("a", 25_000L, 50_000_000L), List.of());
        assertThat(estimate().basis()).isEqualTo(Basis.MEASURED);
        assertThat(estimate().bytesPerSecond()).isEqualTo(50_000_000);
        rig.survey(H1, List.of());
        assertThat(estimate().basis()).isEqualTo(Basis.ASSUMED);
    }

    @Test
    void aShutdownBeginsByPriorityAndSkipsWhatCannotArrive() {
        VmEntry huge = rig.vm(H1, 256 * GIB, new VmPolicy(null, 9, null, null, null));
        VmEntry important = rig.vm(H1, 40 * GIB, new VmPolicy(null, 5, null, null, null));
        VmEntry late = vm(30 * GIB);
        VmEntry small = vm(GIB);
        shutdown = new RecoveryCalls.Shutdown(false, true);
        report(H1, 1_024 * GIB, GIGABIT, List.of());
        assertThat(ordered(6)).containsExactly(important.vm(), small.vm());
        assertThat(rig.status(huge).code()).isEqualTo("migration-too-long");
        assertThat(rig.status(late).detail()).contains("other VMs go first");
    }

    @Test
    void aSlowMeasurementAloneLeavesNoVmBehindAtAShutdown() {
        VmEntry db = vm(40 * GIB);
        shutdown = new RecoveryCalls.Shutdown(false, true);
        report(H1, 1_024 * GIB, new Link("a", 1_000L, 1_000_000L), List.of());
        assertThat(ordered(6)).containsExactly(db.vm());
    }

    private static RecoverySettings with(RecoverySettings.Moves moves) {
        RecoverySettings base = RecoverySettings.standard(RecoverySettings.Mode.RESTART);
        return new RecoverySettings(
                base.mode(),
                base.reserveMemoryMiB(),
                base.memoryCommitPercent(),
                base.slowStorage(),
                base.migrationTransport(),
                base.migrationPlane(),
                base.migrationUnsafe(),
                moves);
    }
}
