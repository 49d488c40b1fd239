package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static io.quorumfence.coordinator.recovery.core.Policies.NONE;
import static io.quorumfence.coordinator.recovery.core.Policies.apart;
import static io.quorumfence.coordinator.recovery.core.Policies.only;
import static io.quorumfence.coordinator.recovery.core.Policies.prefer;
import static io.quorumfence.coordinator.recovery.core.Policies.spread;
import static io.quorumfence.coordinator.recovery.core.Policies.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.testkit.Extended;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalancerTest {
    private PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @Test
    void fillsANewHostWithFewMoves() {
        List.of(H1, H2).forEach(host -> IntStream.range(0, 6).forEach(n -> rig.vm(host, 512, NONE)));
        assertThat(balance().moves()).extracting(BalancePlan.Move::to).containsExactly(H3, H3, H3, H3);
    }

    @Test
    void restoresEachRuleWithOneMove() {
        for (VmPolicy rule : List.of(apart("a"), spread("a"), together("a"), prefer(H3), only(H2, H3))) {
            rig = new PlannerRig(RecoverySettings.Mode.RESTART);
            rig.vm(H1, 100, rule);
            rig.vm(rule.apart() == null && rule.spread() == null ? H3 : H1, 200, rule);
            BalancePlan plan = balance();
            assertThat(plan.moves()).as("%s", rule).hasSize(1);
            assertThat(plan.unresolved()).isEmpty();
        }
    }

    @Test
    void makesRoomForAVmThatHasToMove() {
        rig.set(H3, CellFacts.Health.GONE);
        rig.vm(H1, 1_000, apart("a"));
        rig.vm(H1, 1_000, apart("a"));
        IntStream.range(0, 8).forEach(n -> rig.vm(H2, 500, NONE));
        assertThat(balance().moves()).extracting(BalancePlan.Move::to).startsWith(H1, H1, H2);
    }

    @Test
    void opensAGapForAHugeVmAndKeepsIt() {
        List.of(H1, H2, H3).forEach(host -> rig.host(host, 512 << 10));
        rig.vm(H1, 256 << 10, NONE);
        List.of(H2, H3).forEach(host -> IntStream.range(0, 90).forEach(n -> rig.vm(host, 3 << 10, NONE)));
        BalancePlan plan = balance();
        assertThat(plan.moves()).hasSize(5);
        assertThat(plan.unresolved()).isEmpty();
        assertThat(rig.planner.planLoss(H1, rig.facts(), 0)).allMatch(vm -> vm.destination() != null);
    }

    @Test
    void shufflesNothingInACellThatIsTooFull() {
        List.of(H1, H2, H3).forEach(host -> List.of(2_000, 1_000, 500).forEach(size -> rig.vm(host, size, NONE)));
        BalancePlan plan = balance();
        assertThat(plan.moves()).isEmpty();
        assertThat(plan.unresolved()).hasSize(3);
    }

    @Test
    void movesABusyVmOnceAlthoughTheMeasuredLoadLags() {
        List.of(H1, H2, H3)
                .forEach(host -> IntStream.range(0, host.equals(H1) ? 18 : 20).forEach(n -> rig.vm(host)));
        rig.host(
                H1,
                4_096,
                4_096,
                90,
                new HostUsage.Vm(rig.vm(H1).vm(), 128, 400),
                new HostUsage.Vm(rig.vm(H1).vm(), 128, 400));
        rig.host(H2, 4_096);
        rig.host(H3, 4_096);
        List<VmStatus> moved =
                plan().moves().stream().flatMap(move -> move.vms().stream()).toList();
        assertThat(moved).extracting(VmStatus::detail).containsExactly("evens out CPU load");
        rig.catalog.merge(new Catalog.Changes(
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                MoveEdits.balance(rig.catalog, moved).origins()));
        rig.run(6);
        assertThat(rig.planner.balanceObstacle(rig.facts(), 0).orElse("")).contains("is on its way");
        rig.arrive(moved.get(0).vm(), Objects.requireNonNull(moved.get(0).destination()));
        assertThat(plan().moves()).isEmpty();
    }

    @Test
    void leavesAloneTheVmsThatMustNotMigrate() {
        rig.vm(H1, 500, VmPolicy.ofPlacement(null, null, List.of(H2), "restart"));
        rig.ignored.add(rig.vm(H1, 500, NONE).vm());
        rig.catalog.merge(rig.vm(H1, 500, NONE).aborted(H2, VmFailure.Abort.AGENT, "too busy"));
        BalancePlan plan = balance();
        assertThat(plan.moves()).isEmpty();
        assertThat(plan.unresolved()).singleElement().asString().contains("maintenance policy");
    }

    @Test
    @Extended
    void everyRandomCellIsBalancedByOneRun() {
        int moves = 0;
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            rig = new PlannerRig(RecoverySettings.Mode.RESTART);
            List<HostId> hosts = IntStream.range(1, random.nextInt(4, 7))
                    .mapToObj(n -> new HostId("h" + n))
                    .toList();
            for (HostId host : hosts) {
                rig.host(host, 4_096L * random.nextInt(1, 3), 1 << 20, 0);
                for (int left = random.nextInt(8); left > 0; left--) {
                    String group = "g" + random.nextInt(3);
                    List<VmPolicy> rules = List.of(
                            apart(group),
                            spread(group),
                            together(group),
                            prefer(hosts.get(random.nextInt(hosts.size()))),
                            NONE,
                            NONE,
                            NONE);
                    rig.vm(host, 128L * random.nextInt(1, 14), rules.get(random.nextInt(rules.size())));
                }
            }
            moves += balance("seed " + seed).moves().size();
        }
        assertThat(moves).isBetween(300, 300 * 8);
    }

    private BalancePlan balance() {
        return balance("the cell");
    }

    /** Carries the plan out. Each move must pass the real check, and a second run must move nothing. */
    private BalancePlan balance(String cell) {
        BalancePlan plan = plan();
        for (BalancePlan.Move move : plan.moves()) {
            VmEntry first = rig.catalog.vm(move.vms().get(0).vm()).orElseThrow();
            assertThat(rig.planMigration(first, Optional.of(move.to())))
                    .as(cell)
                    .allMatch(vm -> move.to().equals(vm.destination()));
            move.vms().forEach(vm -> rig.arrive(vm.vm(), move.to()));
            rig.run(1);
        }
        assertThat(plan().moves()).as(cell).isEmpty();
        return plan;
    }

    private BalancePlan plan() {
        rig.run(1);
        return rig.planner.planBalance(rig.facts(), 0).get();
    }
}
