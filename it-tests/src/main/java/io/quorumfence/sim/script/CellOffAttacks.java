package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.SimReports;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A host misses {@code qf cell shutdown} or its cancellation. Each of three hosts runs one VM; h1's has autostart. */
final class CellOffAttacks {
    private static final long DEADLINE_MS = 60_000;

    private final RecoveryStage cell;
    private final Stage stage;
    private final SimRecovery recovery;
    private SimPlanner coordinator;

    private CellOffAttacks(RecoveryStage cell) {
        this.cell = cell;
        stage = cell.stage;
        recovery = cell.recovery;
        coordinator = cell.coordinator;
    }

    static List<Attack> all() {
        return List.of(
                attack("shutdown-undone", "a host is rebooting when the order comes", CellOffAttacks::undone),
                attack(
                        "shutdown-in-reboot",
                        "a host takes the order on its way into a reboot",
                        CellOffAttacks::inReboot),
                attack("shutdown-and-autostart", "a host has just lost power", CellOffAttacks::autostart),
                attack(
                        "shutdown-overruled",
                        "an operator wants VMs on the host that missed it",
                        CellOffAttacks::overruled),
                attack("shutdown-one-stays-dead", "only the dead host has recorded it", CellOffAttacks::oneStaysDead),
                attack("shutdown-overruled-in-order", "that VM starts after another", CellOffAttacks::startsInOrder),
                withStandIns(
                        "shutdown-stopped-agent", "an operator has stopped an agent", CellOffAttacks::stoppedAgent),
                withStandIns("shutdown-broken-agent", "an agent cannot start", CellOffAttacks::brokenAgent),
                withStandIns("shutdown-no-ssh", "ssh does not reach its host either", CellOffAttacks::noSsh),
                withStandIns("cancel-broken-agent", "the shutdown by ssh is cancelled", CellOffAttacks::cancelBySsh),
                attack("cancel-missed", "one host powers off, and another was away", CellOffAttacks::cancelMissed),
                attack("cancel-lingers", "an owner destroys a VM after a cancellation", CellOffAttacks::cancelLingers),
                attack("cancel-spares-owner", "an owner orders a stop before it", CellOffAttacks::cancelSparesOwner));
    }

    private static Attack attack(String name, String what, Consumer<CellOffAttacks> script) {
        return new Attack(name, what, () -> {
            CellOffAttacks play =
                    new CellOffAttacks(new RecoveryStage(3, true, new SimOwners.Setup(true, false, true)));
            script.accept(play);
            return play.stage.verdict();
        });
    }

    private static Attack withStandIns(String name, String what, Consumer<CellOffAttacks> script) {
        return InstalledCell.attack(name, what, 3, installed -> script.accept(new CellOffAttacks(installed.recovery)));
    }

    private void undone() {
        missInReboot();
        SimReports reports = new SimReports(stage.cell, coordinator);
        mustRunOnly(400_000);
        must(reports.status().summary().get(0).contains("qf cell shutdown --cancel"), "the status names no way out");
        must(coordinator.shutdownCalls().show().state().equals("off"), "the API does not show the cell as off");
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        mustRunOnly(40_000, 1, 2, 3);
    }

    private void inReboot() {
        recovery.shutDown(cell.h(1), false, 60_000 * SimCell.MILLI);
        shutDownWithoutFirst();
        restartCoordinator();
        mustRunOnly(300_000);
    }

    private void autostart() {
        stage.powerOff(1);
        shutDownWithoutFirst();
        cell.h(1).powerOn();
        restartCoordinator();
        mustRunOnly(300_000);
    }

    private void overruled() {
        missInReboot();
        coordinator.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(vmOf(2))));
        mustRunOnly(20_000, 2);
        coordinator.ask(vmOf(3), new VmIntent.Wish(VmIntent.Goal.START, null, null, false));
        mustRunOnly(20_000, 2, 3);
        coordinator.cancelCellShutdown();
        mustRunOnly(20_000, 1, 2, 3);
        rebootFirst();
        mustRunOnly(60_000, 1, 2, 3);
    }

    private void startsInOrder() {
        recovery.guests.policies.put(vmOf(2), VmPolicy.ofGuest(null, null, "5s", null));
        recovery.guests.policies.put(vmOf(3), VmPolicy.ofGuest(List.of(vmOf(2).toString()), null, "5s", null));
        cell.run(3_000);
        missInReboot();
        coordinator.ask(vmOf(3), new VmIntent.Wish(VmIntent.Goal.START, null, null, false));
        mustRunOnly(40_000, 2, 3);
    }

    /** As where the storages run on the hosts, and end with the first of them. */
    private void oneStaysDead() {
        Consumer<SimHost> systemd = recovery.stops.powerOff;
        recovery.stops.powerOff = host -> {
            if (host != cell.h(1)) {
                stage.hangStorages(host.index + 1, 1);
            }
            systemd.accept(host);
        };
        coordinator.shutDownCell(DEADLINE_MS);
        mustPowerOff(1, 2, 3);
        stage.cell.faults.heal();
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        restartCoordinator();
        mustRunOnly(30_000, 2, 3);
        mustRunOnly(120_000, 1, 2, 3);
    }

    private void stoppedAgent() {
        cell.h(1).sshOpen = true;
        cell.h(1).standIn.operatorStopsAgent();
        cell.run(30_000);
        coordinator.shutDownCell(DEADLINE_MS);
        cell.within(10_000, cell.h(1).agent::isUp, "the agent is not started");
        mustGoDownAndUp();
    }

    /** The guest of h2 is slow, and h1 has to wait for it long after its own has ended. */
    private void brokenAgent() {
        breakAgent();
        recovery.stops.shutdownNs.put(vmOf(2), 100_000 * SimCell.MILLI);
        coordinator.shutDownCell(3 * DEADLINE_MS);
        mustRunOnly(95_000, 2);
        must(cell.h(1).powered && !stage.isClaimed(1), "h1 has gone before the last guest");
        cell.within(15_000, () -> cell.h(1).tmpfs.isShuttingDown, "h1 waits for the deadline");
        mustGoDownAndUp();
    }

    private void noSsh() {
        breakAgent();
        cell.h(1).sshOpen = false;
        coordinator.shutDownCell(DEADLINE_MS);
        mustRunOnly(DEADLINE_MS, 1);
        mustPowerOff(2, 3);
    }

    private void cancelBySsh() {
        breakAgent();
        recovery.stops.ignoredPresses.put(VM, 1_000);
        coordinator.shutDownCell(DEADLINE_MS);
        cell.within(30_000, () -> recovery.stops.askedNs.containsKey(VM), "the guest is not asked");
        coordinator.cancelCellShutdown();
        mustRunOnly(3 * DEADLINE_MS, 1, 2, 3);
        must(cell.h(1).boots == 1 && recovery.stops.destroyed.isEmpty(), "h1 has gone on with the shutdown");
    }

    private void breakAgent() {
        cell.h(1).sshOpen = true;
        cell.h(1).agent.stop();
        cell.run(30_000);
    }

    private void mustGoDownAndUp() {
        mustPowerOff(1, 2, 3);
        must(recovery.stops.endedNs.containsKey(VM) && recovery.stops.destroyed.isEmpty(), "a guest has not shut down");
        cell.run(60_000);
        must(stage.cell.resets == 0, "a host was reset");
        stage.cell.hosts().forEach(SimHost::powerOn);
        restartCoordinator();
        mustRunOnly(40_000, 1, 2, 3);
    }

    /** Only h3 can tell h1 that the order in the proof of h2 is over. */
    private void cancelMissed() {
        cell.failOver();
        StopCalls.CellOrder order = coordinator.cellOrder(DEADLINE_MS);
        coordinator.send(cell.h(2).id, order);
        coordinator.send(cell.h(3).id, order.cancellation());
        coordinator.kill();
        mustPowerOff(2);
        cell.h(1).powerOn();
        restartCoordinator();
        mustRunOnly(150_000, 1, 2, 3);
        stage.powerOff(3);
        restartCoordinator();
        mustRunOnly(60_000, 1, 2, 3);
    }

    private void cancelLingers() {
        recovery.stops.ignoredPresses.put(VM, 1_000);
        coordinator.shutDownCell(DEADLINE_MS);
        cell.run(10_000);
        coordinator.cancelCellShutdown();
        mustRunOnly(300_000, 1, 2, 3);
        cell.h(1).vms.stop(VM);
        mustRunOnly(20_000, 2, 3);
    }

    private void cancelSparesOwner() {
        recovery.stops.ignoredPresses.put(VM, 5);
        coordinator.shutDownCell(DEADLINE_MS);
        cell.run(5_000);
        coordinator.send(new StopCalls.Stop(
                VM, coordinator.planner().catalog().vm(VM).orElseThrow().at(), DEADLINE_MS, false, null));
        cell.run(5_000);
        coordinator.cancelCellShutdown();
        mustRunOnly(DEADLINE_MS, 2, 3);
    }

    private void missInReboot() {
        recovery.shutDown(cell.h(1), false, 60_000 * SimCell.MILLI);
        mustPowerOff(1);
        cell.run(10_000);
        shutDownWithoutFirst();
        restartCoordinator();
        mustRunOnly(90_000);
        cell.mustShow("waiting cell-off");
    }

    private void shutDownWithoutFirst() {
        coordinator.shutDownCell(DEADLINE_MS);
        cell.run(2_000);
        List<String> missed = coordinator.shutdownCalls().show().missed();
        must(missed.equals(List.of(cell.h(1).id.value())), "the command has missed " + missed);
        mustPowerOff(2, 3);
    }

    private void rebootFirst() {
        stage.powerOff(1);
        cell.run(5_000);
        cell.h(1).powerOn();
        restartCoordinator();
    }

    private void restartCoordinator() {
        coordinator.kill();
        coordinator = recovery.startCoordinator();
    }

    private void mustPowerOff(int... hosts) {
        cell.within(
                3 * DEADLINE_MS, () -> IntStream.of(hosts).noneMatch(host -> cell.h(host).powered), "a host stays on");
    }

    private void mustRunOnly(long afterMs, Integer... vms) {
        cell.run(afterMs);
        List<Integer> running =
                Stream.of(1, 2, 3).filter(vm -> cell.runs(vmOf(vm))).toList();
        must(
                running.equals(List.of(vms)),
                "the VMs " + running + " run instead of " + List.of(vms) + ": "
                        + coordinator.planner().statuses());
    }

    private void must(boolean so, String otherwise) {
        stage.must(so, "OWNER", otherwise);
    }
}
