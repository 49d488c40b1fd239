package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.HugePages.Pool;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.RecoveryCalls.Survey;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each size of huge pages is counted by itself, apart from ordinary memory. */
class HugePagePlacementTest {
    private static final long SMALL = 2_048;
    private static final long LARGE = 1_048_576;
    private static final Part ANY = Part.of(HugePages.NEED, Part.Use.AS_AT_HOME);

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @BeforeEach
    void noHostHasRoom() {
        List.of(H1, H2, H3).forEach(host -> report(host, 0));
    }

    /** The host has this much ordinary memory for VMs, and these pools besides. */
    private void report(HostId host, long ordinaryMiB, Pool... pools) {
        rig.capacities.put(
                host,
                new Capacity(
                        "",
                        512
                                + ordinaryMiB
                                + Stream.of(pools).mapToLong(Pool::totalMiB).sum(),
                        ordinaryMiB + Stream.of(pools).mapToLong(Pool::freeMiB).sum(),
                        List.of(),
                        List.of(),
                        new Survey(
                                List.of(),
                                List.of(),
                                null,
                                true,
                                null,
                                null,
                                null,
                                new HugePages(SMALL, List.of(pools)),
                                null)));
    }

    private static Pool free(long pageKiB, long freeMiB) {
        return new Pool(pageKiB, freeMiB, freeMiB, 0);
    }

    private VmEntry vm(HostId host, long memoryMiB, Part... parts) {
        return rig.describe(
                rig.vm(host, memoryMiB, VmPolicy.UNSET),
                new Machine(host, "", List.of(parts), false, false, null, false, List.of()));
    }

    private VmEntry huge(HostId host, long pageKiB, long memoryMiB) {
        return vm(host, memoryMiB, ANY, HugePages.amount(pageKiB, memoryMiB));
    }

    /** The destinations or reasons, on which the plans of a drain and of a loss must agree. */
    private List<String> planned() {
        rig.run(1);
        List<String> drain = outcomes(rig.planner.planDrain(H1, rig.facts(), 0));
        assertThat(outcomes(rig.planner.planLoss(H1, rig.facts(), 0))).isEqualTo(drain);
        return drain;
    }

    private static List<String> outcomes(List<VmStatus> plan) {
        return plan.stream()
                .map(vm -> vm.destination() == null ? vm.detail() : String.valueOf(vm.destination()))
                .toList();
    }

    @Test
    void freeHugePagesAreNoRoomForAnOrdinaryVm() {
        vm(H1, 2_048);
        report(H2, 1_024, free(SMALL, 8_192));
        assertThat(planned())
                .singleElement()
                .asString()
                .contains("h2 has 1024 MiB of memory outside huge pages free, 2048 MiB are needed");
        report(H3, 2_048);
        rig.set(H1, Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @Test
    void aVmNeedsFreePagesOfItsOwnSizeAndNoOrdinaryMemory() {
        huge(H1, LARGE, 2_048);
        report(H2, 8_192, free(SMALL, 8_192), new Pool(LARGE, 4_096, 1_024, 0));
        assertThat(planned())
                .singleElement()
                .asString()
                .contains("h2 has 1024 MiB of huge pages of 1048576 kB free, 2048 MiB are needed");
        report(H3, 0, free(LARGE, 2_048));
        assertThat(planned()).containsExactly("h3");
    }

    @Test
    void aPassGivesEachPageAwayOnceAndLeavesOrdinaryMemoryToOthers() {
        huge(H1, SMALL, 2_048);
        huge(H1, HugePages.DEFAULT_SIZE, 2_000);
        vm(H1, 1_024);
        report(H2, 1_024, free(SMALL, 3_072));
        assertThat(planned())
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("h2"),
                        second -> assertThat(second).contains("h2 has 1024 MiB of huge pages of 2048 kB free"),
                        ordinary -> assertThat(ordinary).isEqualTo("h2"));
    }

    @Test
    void aVmThatHasJustStartedHoldsItsPagesBeforeItsHostReportsThat() {
        huge(H1, SMALL, 2_048);
        huge(H2, SMALL, 2_048);
        vm(H1, 1_024);
        report(H2, 1_024, free(SMALL, 2_048));
        assertThat(planned())
                .satisfiesExactly(
                        huge -> assertThat(huge).contains("h2 and h3 have 0 MiB of huge pages"),
                        ordinary -> assertThat(ordinary).isEqualTo("h2"));
    }

    @Test
    void aVmWithBothKindsOfMemoryNeedsBoth() {
        vm(H1, 3_072, ANY, HugePages.amount(LARGE, 2_048));
        report(H2, 1_023, free(LARGE, 4_096));
        report(H3, 1_024, free(LARGE, 2_048));
        assertThat(planned()).containsExactly("h3");
    }

    @Test
    void aPoolThatMayGrowTakesOrdinaryMemory() {
        huge(H1, SMALL, 2_048);
        vm(H1, 1_024);
        report(H2, 2_000, new Pool(SMALL, 1_024, 1_024, 1_024));
        assertThat(planned())
                .satisfiesExactly(
                        huge -> assertThat(huge).isEqualTo("h2"),
                        ordinary -> assertThat(ordinary).contains("h2 has 976 MiB of memory"));
    }

    @Test
    void aVmThatAnOlderAgentDescribedIsCountedByTheSizeThatItNames() {
        vm(H1, 2_048, ANY, Part.of("huge pages of 1048576kB", Part.Use.AS_AT_HOME));
        vm(H1, 1_024, ANY);
        report(H2, 0, free(SMALL, 4_096));
        report(H3, 0, free(LARGE, 4_096));
        assertThat(planned()).containsExactly("h3", "h2");
    }

    @Test
    void theMemoryOfAHostWithoutPoolsCountsAsOneSum() {
        huge(H1, SMALL, 2_048);
        rig.survey(H2, Map.of(HugePages.amount(SMALL, 2_048), Part.Flaw.MISSING));
        assertThat(planned()).containsExactly("h2");
    }

    @Test
    void theReserveForFurtherFailuresCountsThePages() {
        List.of(H1, H2, H3).forEach(host -> huge(host, SMALL, 1_024));
        List.of(H1, H2, H3).forEach(host -> report(host, 0, new Pool(SMALL, 3_072, 2_048, 0)));
        rig.run(6);
        assertThat(rig.planner.survives()).isEqualTo(2);
        List.of(H1, H2, H3).forEach(host -> report(host, 65_536, new Pool(SMALL, 2_048, 1_024, 0)));
        rig.run(6);
        assertThat(rig.planner.survives()).isOne();
    }

    @Test
    void thePoolsSurviveTheWire() throws InvalidMessage {
        report(H2, 1, free(SMALL, 2));
        RecoveryCalls.Capacity sent = rig.capacities.getOrDefault(
                H2, new Capacity("", 0, 0, List.of(), List.of(), RecoveryCalls.Survey.EMPTY));
        assertThat(Messages.readResponse(Messages.tree(Messages.toMap(sent)), Capacity.class))
                .isEqualTo(sent);
    }
}
