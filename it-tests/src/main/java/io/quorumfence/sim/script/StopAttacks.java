package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.SimReports;
import io.quorumfence.sim.world.SimStops;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Operators stop a guest, or shut the cell down. At first each of three hosts runs one VM. */
final class StopAttacks {
    private static final long DEADLINE_MS = 60_000;
    private static final int ALWAYS = 1_000_000;

    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final Stage stage = cell.stage;
    private final SimRecovery recovery = cell.recovery;
    private final SimStops stops = recovery.stops;
    private SimPlanner coordinator;

    private StopAttacks() {
        recovery.moves =
                new RecoverySettings.Moves(RecoverySettings.ReturnVms.MAINTENANCE, Duration.ofMinutes(10), true);
        cell.coordinator.kill();
        coordinator = recovery.startCoordinator();
        cell.run(2_000);
    }

    static List<Attack> all() {
        return List.of(
                attack("stop-missed-button", "a guest misses two presses", StopAttacks::missedButton),
                attack("stop-ignored", "a guest ignores its shutdown, and is then forced", StopAttacks::ignored),
                attack("stop-crashing-guest", "qemu crashes while its guest shuts down", StopAttacks::crashes),
                attack("stop-of-earlier-run", "an order arrives after a restart", StopAttacks::earlierRun),
                attack("cell-shutdown-in-order", "a chain of VMs, and a host that stays dead", StopAttacks::inOrder),
                attack("cell-shutdown-is-quiet", "a coordinator watches from outside", StopAttacks::quiet),
                attack(
                        "cell-start-tells-trouble",
                        "a host fails while another is awaited",
                        StopAttacks::troubleAtStart),
                attack("cell-start-is-quiet", "a new coordinator starts the VMs", StopAttacks::quietStart),
                attack("cell-shutdown-by-priority", "the VMs differ in priority", StopAttacks::byPriority),
                attack("cell-shutdown-alone", "the coordinator dies, and an agent restarts", StopAttacks::alone),
                attack("cell-shutdown-in-manual-mode", "recovery restarts no failed VM", StopAttacks::manual),
                attack("cell-shutdown-relayed", "only one agent gets the order", StopAttacks::relayed),
                attack("cell-shutdown-stubborn-guest", "the first guest ignores it", StopAttacks::stubborn),
                attack("cell-shutdown-with-storage", "the storages end with the first host", StopAttacks::storage),
                attack("cell-shutdown-awaits-disarming", "one host's storages stall", StopAttacks::disarming),
                attack("cell-shutdown-loses-host", "a host dies half way", StopAttacks::losesHost),
                attack("cell-shutdown-in-drain", "a migration is under way", StopAttacks::inDrain),
                attack("cell-shutdown-cancelled", "an operator cancels it half way", StopAttacks::cancelled),
                attack("cell-shutdown-gives-up", "systemd does not power off", StopAttacks::givesUp),
                attack("cell-shutdown-outlived", "an agent returns long after the deadline", StopAttacks::outlived),
                attack("retry-ends-power-down-wait", "two hosts are powered off", StopAttacks::retry));
    }

    private static Attack attack(String name, String what, Consumer<StopAttacks> script) {
        return new Attack(name, what, () -> {
            StopAttacks play = new StopAttacks();
            script.accept(play);
            return play.stage.verdict();
        });
    }

    private void missedButton() {
        stops.ignoredPresses.put(VM, 2);
        coordinator.send(ownersOrder(DEADLINE_MS));
        cell.mustShow("running guest-stopping");
        coordinator.drain(cell.h(1), "");
        cell.within(20_000, () -> !cell.runs(VM), "the guest is not asked again");
        cell.mustHaveStarted(0, 10_000);
        must(recovery.migrations == 0, "a guest migrates while it shuts down");
    }

    private void ignored() {
        stops.ignoredPresses.put(VM, ALWAYS);
        coordinator.send(ownersOrder(10_000));
        cell.run(20_000);
        must(cell.runs(VM), "a guest was destroyed unasked");
        cell.h(1).vms.crash(VM);
        cell.mustHaveStarted(1, 20_000);
        coordinator.send(ownersOrder(0));
        cell.mustHaveStarted(1, 10_000);
        must(!cell.runs(VM), "a forced stop leaves the VM running");
    }

    private void crashes() {
        coordinator.send(ownersOrder(DEADLINE_MS));
        cell.run(1_000);
        cell.h(1).vms.crash(VM);
        cell.mustHaveStarted(0, 20_000);
    }

    private void earlierRun() {
        StopCalls.Stop late = ownersOrder(0);
        cell.h(1).vms.crash(VM);
        cell.mustHaveStarted(1, 20_000);
        coordinator.send(late);
        cell.run(5_000);
        must(stops.destroyed.isEmpty(), "an order for an earlier run is carried out");
    }

    /** The coordinator runs elsewhere, and sees the cell off for longer than any wait for another VM. */
    private void inOrder() {
        chain();
        StopCalls.CellOrder order = shutDown();
        mustPowerOff(30_000);
        mustHaveStoppedInOrder();
        cell.run(400_000);
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        cell.mustHaveStarted(0, 60_000);
        cell.mustShow("waiting cell-starting");
        send(order);
        mustAllRun(150_000);
        must(
                recovery.guests.bootedNs(VM) < recovery.guests.bootedNs(vmOf(2))
                        && recovery.guests.bootedNs(vmOf(2)) < recovery.guests.bootedNs(vmOf(3)),
                "the VMs start out of order");
        cell.h(1).powerOn();
        cell.within(60_000, () -> cell.h(1).vms.isRunning(VM), "the VM does not return");
    }

    /** The coordinator runs elsewhere, and the cell stays off over a weekend. */
    private void quiet() {
        SimReports reports = new SimReports(stage.cell, coordinator);
        stops.shutdownNs.put(VM, 40_000 * SimCell.MILLI);
        cell.run(20_000);
        shutDown();
        mustPowerOff(DEADLINE_MS);
        mustHaveTold(reports, "the cell is being shut down");
        reports.skip(Duration.ofDays(2));
        cell.run(240_000);
        mustComeBackHome();
        cell.run(60_000);
        mustHaveTold(reports, "the cell is being shut down", "the cell is back");
    }

    /** The coordinators go down with their hosts, and know nothing of the shutdown afterwards. */
    private void quietStart() {
        shutDown();
        mustPowerOff(DEADLINE_MS);
        coordinator.kill();
        stage.cell.hosts().forEach(SimHost::powerOn);
        cell.run(30_000);
        recovery.checkDelayNs = 3_000 * SimCell.MILLI;
        coordinator = recovery.startCoordinator();
        SimReports reports = new SimReports(stage.cell, coordinator);
        cell.mustHaveStarted(3, 90_000);
        must(alarms(reports).isEmpty(), "receivers are told: " + alarms(reports));
    }

    /** The wait for h1 explains nothing about h2 and its VM. */
    private void troubleAtStart() {
        SimReports reports = new SimReports(stage.cell, coordinator);
        cell.run(20_000);
        shutDown();
        mustPowerOff(DEADLINE_MS);
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        cell.mustHaveStarted(2, 50_000);
        stage.powerOff(2);
        cell.run(20_000);
        cell.mustShow("waiting cell-starting");
        must(
                reports.notices.stream()
                        .map(notice -> notice.topic().code())
                        .distinct()
                        .toList()
                        .equals(List.of("cell-shutdown", "host-failed")),
                "receivers are told: " + alarms(reports));
    }

    private void mustHaveTold(SimReports reports, String... titles) {
        List<String> told =
                reports.notices.stream().map(notice -> notice.content().title()).toList();
        must(told.equals(List.of(titles)), "receivers are told: " + told);
    }

    static List<String> alarms(SimReports reports) {
        return reports.notices.stream()
                .filter(notice -> !notice.topic().severity().equals("info"))
                .map(notice -> notice.content().title())
                .toList();
    }

    private void byPriority() {
        for (int vm = 1; vm <= 3; vm++) {
            recovery.guests.policies.put(vmOf(vm), new VmPolicy(vm != 2, -vm, null, null, null));
        }
        cell.run(3_000);
        shutDown();
        mustPowerOff(30_000);
        mustHaveStoppedInOrder();
        mustComeBackHome();
    }

    private void alone() {
        chain();
        shutDown();
        coordinator.kill();
        cell.run(1_500);
        stage.restartAgent(3, 3_000);
        mustPowerOff(40_000);
        mustHaveStoppedInOrder();
        coordinator = recovery.startCoordinator();
        mustComeBackHome();
    }

    private void manual() {
        shutDown();
        mustPowerOff(30_000);
        coordinator.kill();
        recovery.mode = RecoverySettings.Mode.MANUAL;
        coordinator = recovery.startCoordinator();
        mustComeBackHome();
        cell.h(1).vms.crash(VM);
        cell.mustHaveStarted(3, 20_000);
    }

    private void relayed() {
        coordinator.send(cell.h(2).id, coordinator.cellOrder(DEADLINE_MS));
        coordinator.kill();
        coordinator = recovery.startCoordinator();
        mustPowerOff(30_000);
    }

    private void stubborn() {
        chain();
        stops.ignoredPresses.put(vmOf(3), ALWAYS);
        shutDown();
        cell.run(DEADLINE_MS - 5_000);
        must(cell.runs(vmOf(3)) && !cell.runs(VM), "one guest uses up the time of the others, or is forced early");
        shutDown();
        mustPowerOff(20_000);
        must(stops.destroyed.equals(Set.of(vmOf(3))), "stopped by force: " + stops.destroyed);
        mustComeBackHome();
    }

    private void storage() {
        stops.shutdownNs.put(VM, 40_000 * SimCell.MILLI);
        Consumer<SimHost> systemd = stops.powerOff;
        stops.powerOff = host -> {
            must(IntStream.rangeClosed(1, 3).noneMatch(vm -> cell.runs(vmOf(vm))), "a guest loses its storage");
            IntStream.rangeClosed(1, 3).forEach(number -> stage.hangStorages(number, 1));
            systemd.accept(host);
        };
        shutDown();
        mustPowerOff(DEADLINE_MS);
        stage.cell.faults.heal();
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        mustAllRun(180_000);
    }

    private void disarming() {
        stage.hangStorages(1, 1);
        shutDown();
        cell.run(15_000);
        must(!cell.runs(VM) && !cell.h(2).tmpfs.isShuttingDown && cell.h(2).powered, "an armed host is left alone");
        stage.hangStorages(1, -1);
        mustPowerOff(15_000);
    }

    /** Its VM is the last one, so the others must stay on until they have fenced it. */
    private void losesHost() {
        stops.shutdownNs.put(VM, 40_000 * SimCell.MILLI);
        shutDown();
        cell.run(10_000);
        stage.powerOff(1);
        cell.within(40_000, () -> cell.h(2).tmpfs.isShuttingDown, "a dead host holds the shutdown up");
        must(stage.isProven(1), "the hosts power off beside one that is armed");
        mustPowerOff(10_000);
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        mustAllRun(60_000);
    }

    private void inDrain() {
        coordinator.drain(cell.h(1), "");
        cell.within(10_000, () -> recovery.migrations > 0, "the drain does not begin");
        recovery.migrations = 0;
        shutDown();
        mustPowerOff(DEADLINE_MS);
        must(stops.destroyed.isEmpty(), "a guest was stopped by force");
        stage.cell.hosts().forEach(SimHost::powerOn);
        mustAllRun(60_000);
    }

    private void cancelled() {
        stops.ignoredPresses.put(VM, ALWAYS);
        stops.shutdownNs.put(vmOf(2), 20_000 * SimCell.MILLI);
        StopCalls.CellOrder order = shutDown();
        cell.run(10_000);
        coordinator.send(cell.h(3).id, order.cancellation());
        cell.run(5_000);
        send(order);
        cell.mustHaveStarted(2, 2 * DEADLINE_MS);
        mustAllRun(0);
        must(stops.destroyed.isEmpty(), "a cancelled shutdown destroys a guest");
    }

    private void givesUp() {
        stops.powerOff = host -> {};
        shutDown();
        cell.mustHaveStarted(0, 50_000);
        mustAllRun(40_000);
    }

    private void outlived() {
        stops.ignoredPresses.put(VM, ALWAYS);
        StopCalls.CellOrder order = shutDown();
        cell.run(2_000);
        stage.restartAgent(1, 200_000);
        send(order.cancellation());
        cell.run(20_000);
        coordinator.kill();
        cell.run(220_000);
        must(cell.h(1).vms.isRunning(VM) && stops.destroyed.isEmpty(), "an order is carried out long after its time");
    }

    private void retry() {
        SimReports reports = new SimReports(stage.cell, coordinator);
        recovery.guests.policies.put(vmOf(2), after(1));
        cell.run(3_000);
        for (int host = 1; host <= 2; host++) {
            stops.powerOff.accept(cell.h(host));
        }
        cell.within(10_000, () -> cell.h(1).tmpfs.isShuttingDown && cell.h(2).tmpfs.isShuttingDown, "a host stays on");
        IntStream.rangeClosed(1, 2).forEach(host -> cell.h(host).vms.stopForShutdown(vmOf(host)));
        cell.mustHaveStarted(0, 60_000);
        cell.mustShow("waiting cell-powering-down");
        must(
                reports.status().vmCounts().down() == 2 && alarms(reports).equals(List.of("2 VMs are down")),
                "the outage is reported as " + alarms(reports));
        coordinator.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(vmOf(2))));
        mustAllRun(20_000);
    }

    /** The VM of h3 starts after that of h2, and that one after the VM of h1. */
    private void chain() {
        recovery.guests.policies.put(vmOf(2), after(1));
        recovery.guests.policies.put(vmOf(3), after(2));
        cell.run(3_000);
    }

    private VmPolicy after(int vm) {
        recovery.guests.policies.putIfAbsent(vmOf(vm), VmPolicy.ofGuest(null, null, "5s", null));
        return VmPolicy.ofGuest(List.of(vmOf(vm).toString()), null, "5s", null);
    }

    /** @param deadlineMs 0 for a forced stop */
    private StopCalls.Stop ownersOrder(long deadlineMs) {
        return new StopCalls.Stop(
                VM, coordinator.planner().catalog().vm(VM).orElseThrow().at(), deadlineMs, deadlineMs == 0, null);
    }

    private StopCalls.CellOrder shutDown() {
        StopCalls.CellOrder order = coordinator.cellOrder(DEADLINE_MS);
        send(order);
        return order;
    }

    private void send(StopCalls.CellOrder order) {
        stage.cell.hosts().forEach(host -> coordinator.send(host.id, order));
    }

    private void mustPowerOff(long withinMs) {
        cell.within(withinMs, () -> stage.cell.hosts().stream().noneMatch(host -> host.powered), "a host stays on");
        must(recovery.migrations == 0 && recovery.starts == 0, "a VM has moved or restarted");
    }

    private void mustHaveStoppedInOrder() {
        for (int vm = 1; vm <= 2; vm++) {
            must(
                    stops.askedNs.getOrDefault(vmOf(vm), 0L) > stops.endedNs.getOrDefault(vmOf(vm + 1), Long.MAX_VALUE),
                    "the guest of h" + vm + " is asked before the next one has ended");
        }
    }

    /** One host boots much later than the others. */
    private void mustComeBackHome() {
        cell.h(2).powerOn();
        cell.h(3).powerOn();
        cell.run(60_000);
        cell.h(1).powerOn();
        mustAllRun(60_000);
        must(
                recovery.migrations == 0
                        && IntStream.rangeClosed(1, 3)
                                .allMatch(n -> cell.h(n).vms.isRunning(vmOf(n))),
                "a VM has not started on its own host");
    }

    private void mustAllRun(long withinMs) {
        cell.within(withinMs, () -> IntStream.rangeClosed(1, 3).allMatch(vm -> cell.runs(vmOf(vm))), "a VM is down");
    }

    private void must(boolean so, String otherwise) {
        stage.must(so, "OWNER", otherwise);
    }
}
