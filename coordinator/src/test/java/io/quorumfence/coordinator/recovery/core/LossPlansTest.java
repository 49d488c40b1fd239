package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the planner says before a failure. */
class LossPlansTest {
    private static final VmPolicy ACCEPTED = new VmPolicy(null, null, null, null, null, true);
    private static final Part NETWORK = Part.of("network lan", Part.Use.PRESENT);

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @Test
    void aChangeOnItsWayToTheOtherHostsIsNoRiskUnlessItStaysBehind() {
        VmEntry vm = rig.vm(H1);
        for (int edit = 1; edit <= 4; edit++) {
            rig.announce(vm, edit);
            rig.run(1);
            assertThat(rig.status(vm).code()).isNotEqualTo(VmStatus.AT_RISK);
            rig.catalog.merge(vm.numbered(vm.run(), edit));
            rig.run(2);
        }
        rig.announce(vm, 5);
        rig.run(4);
        assertThat(rig.status(vm).code()).isEqualTo(VmStatus.AT_RISK);
    }

    @Test
    void plansNothingWhileOnlyMeasurementsMove() {
        rig.machine(H1);
        rig.host(PlannerRig.H2, 4_096, 4_000, 0);
        rig.run(3);
        List<VmStatus> planned = rig.planner.statuses();
        for (int i = 1; i <= 8; i++) {
            rig.latencyMs = i;
            rig.host(PlannerRig.H2, 4_096, 4_000 + i, 10 * i);
            rig.run(1);
            assertThat(rig.planner.statuses()).isSameAs(planned);
        }
    }

    @Test
    void aLossOfMemoryCountsAtOnceIfLargeAndLaterIfSmall() {
        VmEntry vm = rig.vm(H1, 4_000, VmPolicy.UNSET);
        rig.set(PlannerRig.H3, Health.UNFIT);
        rig.host(PlannerRig.H2, 4_096, 4_000, 0);
        rig.run(3);
        rig.host(PlannerRig.H2, 4_096, 3_999, 0);
        rig.run(63);
        assertThat(rig.status(vm).code()).isEqualTo(VmStatus.AT_RISK);

        rig.host(PlannerRig.H2, 4_096, 4_096, 0);
        rig.run(2);
        assertThat(rig.status(vm).code()).isNotEqualTo(VmStatus.AT_RISK);
    }

    @Test
    void theFailedStartsOfAnEarlierRunAreNoRisk() {
        VmEntry vm = rig.vm(H1);
        rig.hosts.put(H1, new CellFacts.Host(Health.FIT, new UUID(0, 2), true, Set.of()));
        rig.fail(vm, PlannerRig.H2, VmFailure.Kind.START, 2);
        rig.fail(vm, PlannerRig.H3, VmFailure.Kind.START, 2);
        rig.run(5);

        rig.catalog.merge(vm.started(new VmEntry.Location(H1, new UUID(0, 2), 1), vm.profile()));
        rig.run(1);

        assertThat(rig.status(vm).phase()).isEqualTo(VmStatus.Phase.RUNNING);
        assertThat(rig.status(vm).code()).isNotEqualTo(VmStatus.AT_RISK);
    }

    @Test
    void namesAVmForWhichNoHostHasMemoryUntilOneHas() {
        VmEntry large = rig.vm(H1, 3_000, VmPolicy.UNSET);
        VmEntry other = rig.vm(H2, 2_000, VmPolicy.UNSET);
        rig.vm(H3, 2_000, VmPolicy.UNSET);
        rig.run(3);
        assertThat(rig.status(large).code()).isEqualTo(VmStatus.AT_RISK);
        assertThat(rig.status(large).detail()).contains("if h1 failed", "h2 and h3 have 2096 MiB of memory free");
        assertThat(rig.planner.survives()).isZero();
        assertThat(rig.alerts()).isEmpty();
        rig.run(3);
        assertThat(rig.alerts()).containsExactly("recovery-at-risk");

        rig.catalog.merge(other.ended(VmEntry.State.STOPPED));
        rig.run(2);
        assertThat(rig.alerts()).isEmpty();
        assertThat(rig.planner.survives()).isEqualTo(1);
    }

    @Test
    void anAcceptedRiskRaisesNoAlertAndCostsNoFailure() {
        VmEntry vm = rig.machine(H1, Part.of("path /local/a", Part.Use.DISK));
        rig.vm(H2);
        rig.policy(vm.vm(), ACCEPTED);
        rig.run(5);
        assertThat(rig.status(vm).code()).isEqualTo(VmStatus.RISK_ACCEPTED);
        assertThat(rig.alerts()).isEmpty();
        assertThat(rig.planner.survives()).isEqualTo(2);
        assertThat(rig.planner.planLoss(H1, rig.facts(), 0))
                .extracting(VmStatus::code)
                .containsExactly("no-host");
    }

    @ParameterizedTest
    @CsvSource({"1000, 2", "2000, 1", "3000, 0"})
    void memoryLimitsTheFailuresSurvived(long memoryMiB, int failures) {
        List.of(H1, H2, H3).forEach(host -> rig.vm(host, memoryMiB, VmPolicy.UNSET));
        rig.run(3);
        assertThat(rig.planner.survives()).isEqualTo(failures);
    }

    @Test
    void eachHostThatLacksAPartCostsAFailure() {
        VmEntry vm = rig.machine(H1, NETWORK);
        rig.survey(H2, Map.of(NETWORK, Part.Flaw.MISSING));
        rig.run(1);
        assertThat(rig.planner.survives()).isEqualTo(1);
        assertThat(rig.status(vm).code()).isEmpty();
        rig.survey(H3, Map.of(NETWORK, Part.Flaw.MISSING));
        rig.run(4);
        assertThat(rig.planner.survives()).isZero();
        assertThat(rig.status(vm).detail()).contains("h2 and h3 do not see network lan");
    }

    @Test
    void vmsThatNeedNoPlaceSetNoLimit() {
        rig.vm(H1, 9_000, new VmPolicy(false, null, null, null, null));
        rig.ignored.add(rig.vm(H2, 9_000, VmPolicy.UNSET).vm());
        rig.run(5);
        assertThat(rig.planner.survives()).isEqualTo(Integer.MAX_VALUE);
        assertThat(rig.alerts()).isEmpty();
    }

    @Test
    void aVmOfAnOlderAgentIsNotedWithoutAnAlert() {
        VmEntry vm = rig.vm(H1);
        rig.run(5);
        assertThat(rig.status(vm).code()).isEqualTo(VmStatus.OLDER_AGENT);
        assertThat(rig.alerts()).isEmpty();
    }

    @Test
    void aVmThatStaysUnpublishedIsAtRiskUntilThatIsAccepted() {
        VmId vm = new VmId(new UUID(9, 9));
        rig.hosts.put(H1, new CellFacts.Host(Health.FIT, PlannerRig.BOOT, true, Set.of(vm)));
        rig.run(10);
        assertThat(rig.planner.statuses()).isEmpty();
        rig.run(10);
        assertThat(rig.alerts()).containsExactly("recovery-at-risk");
        assertThat(rig.planner.survives()).isZero();
        rig.policy(vm, ACCEPTED);
        rig.run(1);
        assertThat(rig.planner.statuses()).extracting(VmStatus::code).containsExactly(VmStatus.RISK_ACCEPTED);
        assertThat(rig.planner.survives()).isPositive();
    }

    @Test
    void everyHostOfALargeCellGetsItsTurn() {
        List<HostId> hosts =
                IntStream.range(0, 20).mapToObj(n -> new HostId("k" + n)).toList();
        for (HostId host : hosts) {
            rig.set(host, Health.FIT);
            rig.survey(host, List.of());
            IntStream.range(0, 30).forEach(n -> rig.vm(host, 5_000, VmPolicy.UNSET));
        }
        rig.run(hosts.size());
        assertThat(rig.planner.statuses()).hasSize(600).allMatch(vm -> vm.code().equals(VmStatus.AT_RISK));
    }

    @Test
    void saysThatAVmCameBackPaused() {
        VmEntry vm = rig.vm(H1, VmProfile.plain("db", 128).withCameBackPaused(true));
        rig.run(8);
        assertThat(rig.status(vm).code()).isEqualTo("restarted-paused");
        assertThat(rig.alerts()).isEmpty();
    }
}
