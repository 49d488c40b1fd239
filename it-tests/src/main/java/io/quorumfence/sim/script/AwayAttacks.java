package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** VMs change while their host has no agent, and then that host dies. */
final class AwayAttacks {
    private static final long RETURN_MS = 30_000;
    private static final VmId UNCHANGED = DefaultCell.vmOf(9);

    private AwayAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("away-disk-moves", "an unchanged VM restarts", AwayAttacks::diskMoves),
                attack("away-on-all-hosts", "only stand-ins hear of the change", AwayAttacks::allAway),
                attack("away-and-back", "the agent describes the VM again", AwayAttacks::back),
                attack("away-hold-forced", "the report is heard again", AwayAttacks::forced),
                attack("away-stopped-vm-edited", "an operator starts it elsewhere", AwayAttacks::edited),
                attack("away-spare-started", "by hand, on another host", AwayAttacks::spare),
                attack("away-entry-late", "it arrives after the report", AwayAttacks::lateEntry));
    }

    private static Attack attack(String name, String what, Consumer<RecoveryStage> script) {
        return new Attack(name, what, () -> {
            Stage stage = Stage.enforcing(DefaultCell.configs(3, Profile.FAST, SelfFenceAction.STOP_VMS, false), true);
            RecoveryStage cell = new RecoveryStage(stage, SimOwners.Setup.PLAIN);
            script.accept(cell);
            return stage.verdict();
        });
    }

    private static Optional<VmSpec> moveDiskWhileAway(RecoveryStage cell) {
        cell.h(1).standIn.operatorStopsAgent();
        Optional<VmSpec> moved = cell.copyDisk(VM);
        cell.run(2 * START_MS);
        return moved;
    }

    private static void mustBeHeld(RecoveryStage cell) {
        cell.within(RETURN_MS, () -> cell.recovery.status(VM).startsWith("held catalog-behind"), "it is not held");
        cell.run(2 * START_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the VM runs as " + cell.live());
    }

    private static void diskMoves(RecoveryStage cell) {
        DefaultCell.start(cell.stage, 1, UNCHANGED);
        cell.run(2 * START_MS);
        Optional<VmSpec> moved = moveDiskWhileAway(cell);
        cell.h(1).powerOff("injected");
        cell.within(RETURN_MS, () -> cell.runs(UNCHANGED), "the unchanged VM does not restart");
        mustBeHeld(cell);
        cell.h(1).powerOn();
        cell.mustRunAs(moved, RETURN_MS);
    }

    private static void allAway(RecoveryStage cell) {
        List.of(2, 3).forEach(host -> cell.h(host).standIn.operatorStopsAgent());
        moveDiskWhileAway(cell);
        cell.h(1).powerOff("injected");
        List.of(2, 3).forEach(host -> cell.h(host).agent.start());
        mustBeHeld(cell);
    }

    private static void back(RecoveryStage cell) {
        Optional<VmSpec> moved = moveDiskWhileAway(cell);
        cell.h(1).agent.start();
        cell.run(4 * START_MS);
        cell.h(1).powerOff("injected");
        cell.mustRunAs(moved, RETURN_MS);
    }

    /** The stand-in's report stays with each agent, which applies it to every row that arrives. */
    private static void forced(RecoveryStage cell) {
        cell.h(1).standIn.operatorStopsAgent();
        cell.owners.blockJob(cell.h(1), VM, false, Fault.FOR_GOOD);
        Optional<VmSpec> last = cell.live();
        cell.run(2 * START_MS);
        cell.h(1).powerOff("injected");
        mustBeHeld(cell);
        cell.recovery.force(cell.h(2), VM);
        cell.mustRunAs(last, RETURN_MS);
    }

    private static void edited(RecoveryStage cell) {
        InventoryAttacks.stop(cell);
        cell.h(1).standIn.operatorStopsAgent();
        cell.owners.edit(cell.h(1), VM);
        VmSpec edited = cell.domains(1).stored(VM).orElseThrow();
        cell.run(2 * START_MS);
        cell.h(1).powerOff("injected");
        cell.run(RETURN_MS);
        InventoryAttacks.mustEnd(cell, InventoryAttacks.start(cell, VM, 2), "catalog-behind");
        cell.h(1).powerOn();
        cell.run(RETURN_MS);
        InventoryAttacks.mustEnd(cell, InventoryAttacks.start(cell, VM, 2), "");
        InventoryAttacks.mustRun(cell, 2, edited);
    }

    private static void spare(RecoveryStage cell) {
        cell.owners.copyDefinition(cell.h(1), cell.h(2), VM);
        cell.run(START_MS);
        moveDiskWhileAway(cell);
        cell.h(1).powerOff("injected");
        cell.run(RETURN_MS);
        cell.owners.startStored(cell.h(2));
        mustBeHeld(cell);
    }

    /** Only h3 has the VM's latest entry, and only h2 hears the stand-in. */
    private static void lateEntry(RecoveryStage cell) {
        cell.recovery.stallFeeds(cell.h(2), true);
        cell.copyDisk(VM);
        cell.run(2 * START_MS);
        cell.stage.cell.faults.cut(0, 0, 2, 1);
        moveDiskWhileAway(cell);
        cell.h(1).powerOff("injected");
        cell.recovery.stallFeeds(cell.h(2), false);
        mustBeHeld(cell);
    }
}
