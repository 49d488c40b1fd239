package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.config.RecoverySettings.ReturnVms;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** VMs leave a host for maintenance or a failure, and return. At first each host runs one VM. */
final class ReturnAttacks {
    private static final long MOVE_MS = 30_000;
    private static final long STABLE_MS = 40_000;
    private static final long BOOT_NS = 20_000 * SimCell.MILLI;
    private static final long DAY_NS = Duration.ofDays(1).toNanos();

    /** From a migration's order until all hosts know its result. */
    private static final int MIGRATION_MS = 1_200;

    private static final int STEP_MS = 60;

    private enum Victim {
        SOURCE,
        DESTINATION,
        THIRD
    }

    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final Stage stage = cell.stage;
    private final SimRecovery recovery = cell.recovery;
    private SimPlanner coordinator = cell.coordinator;

    private ReturnAttacks(ReturnVms returns) {
        recovery.moves = new RecoverySettings.Moves(returns, Duration.ofMillis(STABLE_MS), returns != ReturnVms.NEVER);
        restartCoordinator();
    }

    static List<Attack> all() {
        List<Attack> all = new ArrayList<>(List.of(
                attack(
                        "return-after-chained-drains",
                        "two drains, a reboot and new coordinators",
                        ReturnAttacks::chained),
                attack(
                        "return-spares-moved-vm",
                        "an owner moves a drained VM away and back",
                        ReturnAttacks::ownerMoves),
                attack("return-spares-assigned-vm", "an owner runs qf vm migrate", ReturnAttacks::ownerAssigns),
                attack("return-on-command", "a failed host is back", ReturnAttacks::onCommand),
                attack("return-when-stable", "a failed host fails again", ReturnVms.ALWAYS, ReturnAttacks::whenStable),
                attack("return-is-off", "a cell has not asked for returns", ReturnVms.NEVER, ReturnAttacks::off),
                attack("return-after-plain-reboot", "a host reboots, and then a drained one", ReturnAttacks::reboots),
                attack("shutdown-without-coordinator", "nobody answers a host's shutdown", ReturnAttacks::unanswered),
                attack("shutdown-of-all-at-once", "all hosts power off together", ReturnAttacks::allAtOnce),
                attack("shutdown-host-after-host", "two hosts power off, and the last stays", ReturnAttacks::inTurn)));
        for (Victim victim : Victim.values()) {
            all.add(new Attack(
                    "return-loses-" + victim.name().toLowerCase(Locale.ROOT),
                    "a host loses power at each step of a return",
                    () -> failAtEachStep(victim)));
        }
        return all;
    }

    private static Attack attack(String name, String what, Consumer<ReturnAttacks> script) {
        return attack(name, what, ReturnVms.MAINTENANCE, script);
    }

    private static Attack attack(String name, String what, ReturnVms returns, Consumer<ReturnAttacks> script) {
        return new Attack(name, what, () -> play(returns, script));
    }

    private static String play(ReturnVms returns, Consumer<ReturnAttacks> script) {
        ReturnAttacks play = new ReturnAttacks(returns);
        script.accept(play);
        return play.stage.verdict();
    }

    private static String failAtEachStep(Victim victim) {
        return IntStream.iterate(-STEP_MS, ms -> ms <= MIGRATION_MS, ms -> ms + STEP_MS)
                .mapToObj(ms -> play(ReturnVms.MAINTENANCE, script -> script.failAt(victim, ms)))
                .filter(verdict -> !verdict.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** @param ms after the order; negative for the moment of the resume */
    private void failAt(Victim victim, int ms) {
        SimHost source = drain(cell.h(1));
        coordinator.resume(cell.h(1), true);
        if (ms >= 0) {
            cell.within(MOVE_MS, () -> recovery.migrations > 1, "the return does not begin");
            cell.run(ms);
        }
        SimHost lost = switch (victim) {
            case SOURCE -> source;
            case DESTINATION -> cell.h(1);
            case THIRD -> third(source);
        };
        lost.powerOff("scripted");
        cell.run(5_000);
        cell.within(2 * MOVE_MS, this::allRun, "a VM is lost with " + lost.id + ", " + ms + " ms into the return");
        lost.powerOn();
        cell.run(10_000);
        coordinator.edit(MoveEdits.returnTo(coordinator.planner().catalog(), lost.id));
        mustAllBeHome();
    }

    private void chained() {
        SimHost second = drain(cell.h(1));
        drain(second);
        cell.h(1).shutDown(BOOT_NS);
        cell.run(2 * MOVE_MS);
        restartCoordinator();
        recovery.startCoordinator();
        coordinator.resume(cell.h(1), true);
        mustReach(cell.h(1));
        coordinator.resume(second, true);
        mustAllBeHome();
        cell.mustHaveStarted(0, MOVE_MS);
        mustHaveMigrated(5);
    }

    private void ownerMoves() {
        SimHost second = drain(cell.h(1));
        migrateByHand(second, third(second));
        migrateByHand(third(second), second);
        coordinator.resume(cell.h(1), true);
        mustStayOn(second);
    }

    private void ownerAssigns() {
        SimHost chosen = third(drain(cell.h(1)));
        Catalog catalog = coordinator.planner().catalog();
        coordinator.edit(MoveEdits.assign(
                catalog, List.of(VmStatuses.migrating(catalog.vm(VM).orElseThrow(), chosen.id))));
        mustReach(chosen);
        coordinator.resume(cell.h(1), true);
        mustStayOn(chosen);
    }

    private void onCommand() {
        cell.failOver();
        SimHost refuge = cell.home();
        cell.h(1).powerOn();
        cell.run(STABLE_MS);
        mustStayOn(refuge);
        coordinator.edit(MoveEdits.returnTo(coordinator.planner().catalog(), cell.h(1).id));
        mustAllBeHome();
    }

    private void whenStable() {
        cell.failOver();
        SimHost refuge = cell.home();
        cell.h(1).powerOn();
        mustStayOn(refuge);
        stage.powerOff(1);
        cell.h(1).powerOn();
        mustStayOn(refuge);
        mustAllBeHome();
    }

    private void off() {
        recovery.shutDown(cell.h(1), false, BOOT_NS);
        cell.within(2_000, recovery.draining::isEmpty, "the shutdown waits");
        cell.mustHaveStarted(1, 2 * MOVE_MS);
        mustHaveMigrated(0);
    }

    private void reboots() {
        recovery.shutDown(cell.h(1), false, BOOT_NS);
        cell.within(MOVE_MS, () -> !cell.h(1).powered, "the shutdown does not go on");
        mustAllBeHome();
        SimHost second = drain(cell.h(1));
        recovery.shutDown(cell.h(1), false, BOOT_NS);
        cell.mustHaveStarted(0, MOVE_MS);
        mustStayOn(second);
    }

    /** The VM restarts elsewhere, and still returns as after maintenance. */
    private void unanswered() {
        coordinator.kill();
        recovery.shutDown(cell.h(1), false, 2 * BOOT_NS);
        cell.within(12_000, recovery.draining::isEmpty, "the shutdown waits");
        restartCoordinator();
        cell.mustHaveStarted(1, MOVE_MS);
        mustAllBeHome();
    }

    private void allAtOnce() {
        for (SimHost host : stage.cell.hosts()) {
            recovery.shutDown(host, true, DAY_NS);
            cell.run(2_000);
        }
        cell.mustHaveStarted(0, MOVE_MS);
        stage.cell.hosts().forEach(SimHost::powerOn);
        mustAllBeHome();
        mustHaveMigrated(0);
    }

    private void inTurn() {
        recovery.shutDown(cell.h(1), true, DAY_NS);
        cell.run(MOVE_MS);
        SimHost second = cell.home();
        recovery.shutDown(second, true, DAY_NS);
        cell.mustHaveStarted(0, 240_000);
        mustHaveMigrated(1);
        cell.within(120_000, this::allRun, "the last host does not restart the VMs");
        cell.h(1).powerOn();
        second.powerOn();
        mustAllBeHome();
    }

    private void restartCoordinator() {
        coordinator.kill();
        coordinator = recovery.startCoordinator();
        cell.run(2_000);
    }

    /** Returns where the VM of h1 runs then. */
    private SimHost drain(SimHost host) {
        coordinator.drain(host, "");
        cell.within(MOVE_MS, () -> !host.vms.isActive(VM), "the drain does not move the VM");
        cell.run(4_000);
        return cell.home();
    }

    private void migrateByHand(SimHost from, SimHost to) {
        new SimMove(from, to, VM, SimCell.MILLI, SimCell.MILLI, 500 * SimCell.MILLI).begin();
        mustReach(to);
    }

    private SimHost third(SimHost second) {
        return cell.h(second == cell.h(2) ? 3 : 2);
    }

    private static boolean has(SimHost host, VmId vm) {
        return host.vms.isRunning(vm) && !host.vms.isArriving(vm);
    }

    private boolean allRun() {
        return IntStream.rangeClosed(1, 3)
                .allMatch(vm -> stage.cell.hosts().stream().anyMatch(host -> has(host, vmOf(vm))));
    }

    private void mustReach(SimHost host) {
        cell.within(MOVE_MS, () -> has(host, VM), "the VM does not reach " + host.id);
        cell.run(4_000);
    }

    private void mustStayOn(SimHost host) {
        stage.must(!stage.await(MOVE_MS, () -> !has(host, VM)), "OWNER", "the VM has left " + host.id);
    }

    private void mustAllBeHome() {
        boolean areHome =
                stage.await(2 * MOVE_MS, () -> IntStream.rangeClosed(1, 3).allMatch(n -> has(cell.h(n), vmOf(n))));
        stage.must(
                areHome,
                "I7",
                "a VM has not returned: "
                        + coordinator.planner().returns().stream()
                                .map(ReturnStatus::detail)
                                .toList());
        cell.run(2_000);
    }

    private void mustHaveMigrated(int times) {
        stage.must(recovery.migrations == times, "OWNER", recovery.migrations + " migrations instead of " + times);
    }
}
