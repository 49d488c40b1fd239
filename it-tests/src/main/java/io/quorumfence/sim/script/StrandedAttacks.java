package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.config.Profile;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.world.IntentWatch;
import io.quorumfence.sim.world.Limit;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Only a host that is dead knows what last happened to a VM. These scripts also test the excuses for that. */
final class StrandedAttacks {
    private static final long RETURN_MS = 30_000;
    private static final VmId OTHER = DefaultCell.vmOf(9);
    private static final VmIntent.Wish START = new VmIntent.Wish(Goal.START, null, null, false);

    private StrandedAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("stranded-restart", "h2 may have restarted the VM without its change", StrandedAttacks::restart),
                attack("stranded-restart-stopped", "an operator stops it meanwhile", StrandedAttacks::restartStopped),
                attack("stranded-run-stopped", "h2 has restarted it on its old disk", StrandedAttacks::runStopped),
                attack("stranded-change-stopped", "h2 has moved its disk", StrandedAttacks::changeStopped),
                new Attack("stranded-snapshot", "its fenced copy gets a snapshot", StrandedAttacks::snapshot),
                new Attack("stranded-transient", "its disk moves while the agent is away", StrandedAttacks::moved),
                new Attack("stranded-outcome", "a command's outcome dies with h1", StrandedAttacks::outcome));
    }

    private static Attack attack(String name, String what, Consumer<RecoveryStage> script) {
        return RecoveryStage.attack(name, what, 2, SimOwners.Setup.PLAIN, script);
    }

    private static void mustBeExcused(RecoveryStage cell, Optional<Limit> limit) {
        List<SimHost> up =
                cell.stage.cell.hosts().stream().filter(host -> host.up).toList();
        Optional<Limit> found = cell.recovery.obstacle(VM, up);
        cell.stage.must(found.equals(limit), "I7", "the excuse is " + found + " for: " + cell.recovery.status(VM));
    }

    /** h2 is shut down, and h1 boots after that. */
    private static void swapHosts(RecoveryStage cell) {
        cell.run(2 * START_MS);
        List.copyOf(cell.h(2).vms.all()).forEach(cell.h(2).vms::stopForShutdown);
        cell.h(2).shutDown(Fault.FOR_GOOD);
        cell.run(10_000);
        cell.h(1).powerOn();
        cell.run(RETURN_MS);
    }

    /** Returns the VM's last definition. */
    private static Optional<VmSpec> restartOnlyTheOther(RecoveryStage cell) {
        DefaultCell.start(cell.stage, 1, OTHER);
        cell.run(3 * START_MS);
        cell.recovery.stallFeeds(cell.h(2), true);
        Optional<VmSpec> moved = cell.copyDisk(VM);
        cell.run(2 * START_MS);
        cell.loseFirstHost();
        cell.recovery.stallFeeds(cell.h(2), false);
        cell.within(RETURN_MS, () -> cell.runs(OTHER), "the unchanged VM does not restart");
        swapHosts(cell);
        return moved;
    }

    private static void restart(RecoveryStage cell) {
        Optional<VmSpec> moved = restartOnlyTheOther(cell);
        cell.mustShow("held catalog-behind");
        mustBeExcused(cell, Optional.of(Limit.CATALOG_BEHIND));
        cell.h(2).powerOn();
        cell.stage.await(RETURN_MS, () -> cell.h(2).up);
        mustBeExcused(cell, Optional.empty());
        cell.mustRunAs(moved, RETURN_MS);
    }

    /** A stop must not end the hold. Then h2 returns. */
    private static void stopAndStart(RecoveryStage cell, SimPlanner through) {
        cell.mustShow("held catalog-behind");
        InventoryAttacks.mustEnd(cell, through.ask(VM, new VmIntent.Wish(Goal.STOP, null, null, false)), "");
        cell.run(2 * START_MS);
        TrackedIntent start = through.ask(VM, START);
        InventoryAttacks.mustEnd(cell, start, "catalog-behind");
        cell.stage.must(start.progress().contains("Boot h2"), "I7", "the answer is: " + start.progress());
        cell.owners.startStored(cell.h(1));
        cell.run(START_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the hook admits " + cell.live());
        cell.h(2).powerOn();
        cell.run(RETURN_MS);
    }

    private static void restartStopped(RecoveryStage cell) {
        Optional<VmSpec> moved = restartOnlyTheOther(cell);
        stopAndStart(cell, cell.coordinator);
        InventoryAttacks.mustEnd(cell, cell.coordinator.ask(VM, START), "");
        cell.mustRunAs(moved, START_MS);
    }

    private static void runStopped(RecoveryStage cell) {
        cell.run(3 * START_MS);
        Optional<VmSpec> old = cell.live();
        cell.copyDisk(VM);
        cell.loseFirstHost();
        cell.mustRunAs(old, RETURN_MS);
        swapHosts(cell);
        stopAndStart(cell, cell.coordinator);
        mustChoose(cell, cell.coordinator, old);
    }

    private static void changeStopped(RecoveryStage cell) {
        cell.run(3 * START_MS);
        cell.failOver();
        cell.owners.blockJob(cell.h(2), VM, false, SimCell.MILLI);
        cell.run(10);
        Optional<VmSpec> moved = cell.live();
        swapHosts(cell);
        cell.coordinator.kill();
        SimPlanner next = cell.recovery.startCoordinator();
        stopAndStart(cell, next);
        mustChoose(cell, next, moved);
    }

    private static void mustChoose(RecoveryStage cell, SimPlanner through, Optional<VmSpec> last) {
        InventoryAttacks.mustEnd(cell, through.ask(VM, START), "definitions-differ");
        InventoryAttacks.mustEnd(cell, through.ask(VM, new VmIntent.Wish(Goal.START, null, cell.h(2).id, false)), "");
        cell.mustRunAs(last, START_MS);
    }

    private static String snapshot() {
        RecoveryStage cell = new InstalledCell(3, InstalledCell.With.FREEZE).recovery;
        cell.stage.isolate(1, 1);
        cell.within(2 * RETURN_MS, () -> cell.home() != cell.h(1), "the VM does not fail over");
        SimHost second = cell.home();
        cell.run(2 * START_MS);
        cell.owners.snapshot(cell.h(1), VM);
        cell.run(2 * START_MS);
        cell.stage.powerOff(1);
        cell.stage.isolate(1, -1);
        cell.h(1).powerOn();
        cell.run(RETURN_MS);
        second.vms.crash(VM);
        cell.mustShow("held newer-overlay");
        mustBeExcused(cell, Optional.of(Limit.CHAIN_IN_DOUBT));
        return cell.stage.verdict();
    }

    private static String moved() {
        Stage stage = Stage.enforcing(DefaultCell.configs(3, Profile.FAST, SelfFenceAction.STOP_VMS, false), true);
        RecoveryStage cell = new RecoveryStage(stage, new SimOwners.Setup(false, false, false));
        cell.h(1).standIn.operatorStopsAgent();
        cell.copyDisk(VM);
        cell.run(2 * START_MS);
        stage.powerOff(1);
        cell.h(1).powerOn();
        cell.run(RETURN_MS);
        cell.mustShow("held catalog-behind");
        mustBeExcused(cell, Optional.of(Limit.CATALOG_BEHIND));
        return stage.verdict();
    }

    private static String outcome() {
        RecoveryStage cell = new InstalledCell(2).recovery;
        IntentWatch intents = cell.recovery.intents;
        intents.add(cell.coordinator);
        SimPlanner local = intents.add(cell.recovery.startCoordinator(cell.h(1).index));
        cell.h(2).vms.stop(DefaultCell.vmOf(2));
        cell.h(2).shutDown(Fault.FOR_GOOD);
        cell.run(10_000);
        DefaultCell.start(cell.stage, 1, OTHER);
        cell.run(2 * START_MS);
        cell.h(1).vms.stop(VM);
        cell.owners.undefine(VM);
        cell.run(200);
        IntentWatch.Command start = intents.ask(local, VM, START);
        cell.within(4_000, start::isAccepted, "the start is not accepted");
        cell.run(300);
        cell.stage.isolate(1, 1);
        intents.ask(local, VM, new VmIntent.Wish(Goal.SHUT_DOWN, null, null, false));
        cell.within(
                4_000, () -> start.result().stage() == VmIntent.Stage.FAILED, "the stop does not replace the start");
        cell.stage.powerOff(1);
        intents.kill(local);
        cell.h(2).powerOn();
        cell.within(330_000, intents::areClosed, "a command has no outcome");
        return cell.stage.verdict();
    }
}
