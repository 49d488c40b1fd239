package io.quorumfence.sim.script;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimTransfer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Placement on full hosts, by two coordinators at once. In the {@code drawn-…} scripts, the roll draws the cell. */
final class PlacementAttacks {
    private static final VmPolicy TOGETHER = VmPolicy.ofPlacement(List.of("shop"), null, null, null);

    private PlacementAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("small-vm-leaves-the-big-gap", "both VMs fit only one way", 3, PlacementAttacks::bigGap),
                attack(
                        "group-restarts-as-one",
                        "the first VM prefers a host too small for all",
                        3,
                        PlacementAttacks::groupRestart),
                attack(
                        "group-move-loses-a-host",
                        "either end of a group's migration dies",
                        4,
                        full -> groupMove(full, false)),
                attack("group-drain-loses-a-host", "the same in a drain", 4, full -> groupMove(full, true)),
                attack("crashing-vm-moves-on", "one host keeps killing a VM", 3, PlacementAttacks::crashes),
                attack(
                        "balance-plan-is-outdated",
                        "a host that the plan does not use dies",
                        3,
                        PlacementAttacks::outdatedPlan),
                drawn("drawn-failover", "a full host dies", PlacementAttacks::failover),
                drawn("drawn-drain", "a host dies during a drain", PlacementAttacks::drain),
                drawn("drawn-balance", "a second balance moves nothing", PlacementAttacks::balance),
                drawn("drawn-balance-loses-a-host", "a host dies during a balance", PlacementAttacks::brokenBalance));
    }

    private static void bigGap(FullCell full) {
        full.add(1, 1_024, new VmPolicy(null, 10, null, null, null));
        full.add(1, 4_096, VmPolicy.UNSET);
        full.add(2, 3_072, VmPolicy.UNSET);
        full.add(3, 5_120, VmPolicy.UNSET);
        full.begin();
        full.cell.loseFirstHost();
        full.cell.run(RecoveryStage.START_MS);
        full.must(full.vms().stream().allMatch(full.cell::runs), "a VM is down");
    }

    private static void groupRestart(FullCell full) {
        VmId first = full.add(
                1,
                2_048,
                VmPolicy.ofPlacement(null, null, List.of(full.cell.h(2).id), null)
                        .over(TOGETHER));
        full.add(1, 2_048, TOGETHER);
        full.add(2, 4_096, VmPolicy.UNSET);
        full.begin();
        full.lose(full.cell.h(1));
        full.mustStrandNothing();
        full.mustBeTogether(first);
    }

    private static void groupMove(FullCell full, boolean drains) {
        List<VmId> group = IntStream.range(0, 5)
                .mapToObj(n -> full.add(1, 1_024, TOGETHER))
                .toList();
        full.add(4, 3_072, VmPolicy.UNSET);
        full.begin();
        if (drains) {
            full.cell.coordinator.drain(full.cell.h(1), "");
        } else {
            full.cell.coordinator.migrate(group.get(0), full.cell.h(2));
        }
        Optional<SimTransfer> moving = full.during(1 + full.random.nextInt(group.size()))
                .flatMap(any -> full.cell.recovery.links.transfers.stream()
                        .filter(one -> group.contains(one.vm))
                        .findFirst()
                        .or(() -> Optional.of(any)));
        full.must(moving.isPresent(), "the group does not move");
        moving.ifPresent(transfer -> full.lose(full.random.nextBoolean() ? transfer.from : transfer.to));
        full.mustStrandNothing();
        full.mustBeTogether(group.get(0));
    }

    private static void crashes(FullCell full) {
        full.begin();
        for (int crashes = 0; crashes < 5 && full.cell.h(1).vms.isRunning(RecoveryStage.VM); crashes++) {
            full.cell.h(1).vms.crash(RecoveryStage.VM);
            full.cell.run(15_000);
        }
        full.must(full.cell.runs(RecoveryStage.VM), "the VM is given up beside an empty host");
        full.cell.recovery.moves =
                new RecoverySettings.Moves(RecoverySettings.ReturnVms.ALWAYS, Duration.ofSeconds(5), false);
        full.cell.recovery.startCoordinator();
        full.cell.run(20_000);
        full.must(full.cell.recovery.migrations == 0, "the VM returns unasked to the host that killed it");
    }

    private static void outdatedPlan(FullCell full) {
        HostId preferred = full.cell.h(2).id;
        VmId vm = full.add(1, 512, VmPolicy.ofPlacement(null, null, List.of(preferred), null));
        full.begin();
        BalancePlan plan = full.cell.coordinator.planBalance().orElseThrow();
        full.lose(full.cell.h(3));
        full.must(!full.beginsMove(plan, vm, preferred), "the plan goes on without h3");
        full.must(
                full.cell.coordinator.planBalance().filter(full::balance).isPresent()
                        && full.cell.h(2).vms.isRunning(vm),
                "a new plan does not move the VM");
    }

    private static void failover(FullCell full) {
        full.lose(full.cell.h(1));
        full.vms().forEach(full::mustBeTogether);
    }

    private static void drain(FullCell full) {
        full.cell.coordinator.drain(full.cell.h(1), "");
        full.during(1 + full.random.nextInt(3)).ifPresent(any -> full.lose(anyHost(full)));
    }

    private static void balance(FullCell full) {
        full.must(full.balance(full.cell.coordinator.planBalance().orElseThrow()), "the balance has stopped");
        full.cell.run(5_000);
        full.vms().forEach(full::mustBeTogether);
        // A new coordinator does not know which VMs have just moved.
        SimPlanner next = full.cell.recovery.startCoordinator();
        full.cell.run(3_000);
        BalancePlan second = next.planBalance().orElseThrow();
        full.must(second.moves().isEmpty(), "a second run moves " + second.moves());
    }

    private static void brokenBalance(FullCell full) {
        BalancePlan plan = full.cell.coordinator.planBalance().orElseThrow();
        SimHost lost = anyHost(full);
        full.cell.stage.cell.time.after(
                full.random.nextLong(500, 1_000 + 3_000L * plan.moves().size()) * SimCell.MILLI,
                () -> lost.powerOff("scripted"));
        full.balance(plan);
        full.cell.run(60_000);
    }

    private static SimHost anyHost(FullCell full) {
        return full.hosts().get(full.random.nextInt(full.hosts().size()));
    }

    private static Attack drawn(String name, String what, Consumer<FullCell> script) {
        return new Attack(name, what, () -> {
            FullCell full = new FullCell(3 + Math.floorMod(Stage.ROLL.get(), 3));
            full.draw();
            full.begin();
            script.accept(full);
            full.mustStrandNothing();
            full.mustReportSplits();
            return full.cell.stage.verdict();
        });
    }

    private static Attack attack(String name, String what, int hosts, Consumer<FullCell> script) {
        return new Attack(name, what, () -> {
            FullCell full = new FullCell(hosts);
            script.accept(full);
            return full.cell.stage.verdict();
        });
    }
}
