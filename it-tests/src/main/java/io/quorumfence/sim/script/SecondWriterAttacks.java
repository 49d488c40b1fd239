package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import java.util.List;

/** Somebody starts a copy of the VM of h1, or another VM on its disk. */
final class SecondWriterAttacks {
    private static final VmId TWIN = DefaultCell.vmOf(9);
    private static final VmId THIRD = DefaultCell.vmOf(10);
    private static final long REFUSAL_MS = 5_000;

    private SecondWriterAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack(
                        "disk-of-migrated-vm",
                        "the source has no news from the destination",
                        SecondWriterAttacks::migrated),
                attack("disk-left-unscanned", "libvirt lists nothing after a block copy", SecondWriterAttacks::left),
                attack("refusals-in-a-row", "only the first two wait for news", SecondWriterAttacks::manyRefusals),
                attack(
                        "moves-in-a-row",
                        "a script moves a VM faster than heartbeats tell",
                        SecondWriterAttacks::inARow),
                attack(
                        "copied-definition",
                        "a copy neither starts nor blocks a migration",
                        SecondWriterAttacks::copied),
                attack(
                        "disk-of-running-vm",
                        "a new VM gets the disk only after the stop",
                        SecondWriterAttacks::running),
                attack("disk-of-down-vm", "a new VM wants the disk before the restart", SecondWriterAttacks::down),
                attack("disk-of-starting-vm", "two new VMs want one disk", SecondWriterAttacks::starting),
                attack("disk-of-unknown-vm", "only a heartbeat tells of the first", SecondWriterAttacks::unknown),
                attack("disk-freed-unscanned", "libvirt lists nothing after a stop", SecondWriterAttacks::unscanned),
                attack("disk-shared-briefly", "the VM that ran on still fails over", SecondWriterAttacks::briefly));
    }

    private static void start(RecoveryStage cell, int host, VmId vm) {
        cell.owners.passDiskOn(VM, vm);
        cell.h(host).vms.start(vm, SimCell.MILLI, SimCell.MILLI);
    }

    private static void mustStart(RecoveryStage cell, int host, VmId vm) {
        start(cell, host, vm);
        cell.within(REFUSAL_MS, () -> cell.runs(vm), "a VM does not start on a free disk");
    }

    private static void mustBeRefused(RecoveryStage cell, int host, VmId vm) {
        start(cell, host, vm);
        cell.run(REFUSAL_MS);
        cell.stage.must(!cell.h(host).vms.isRunning(vm), "DISK", "h" + host + " starts a second writer");
    }

    private static void freeDisk(RecoveryStage cell) {
        cell.h(1).vms.stop(VM);
        cell.run(REFUSAL_MS);
    }

    private static void copied(RecoveryStage cell) {
        cell.owners.copyDefinition(cell.h(1), cell.h(2), VM);
        mustBeRefused(cell, 2, VM);
        new SimMove(cell.h(1), cell.h(3), VM, 0, 0, SimCell.MILLI).begin();
        cell.within(START_MS, () -> cell.domains(3).running(VM).isPresent(), "the VM does not migrate");
    }

    private static void inARow(RecoveryStage cell) {
        cell.h(1).vms.stop(VM);
        cell.owners.moveDefinition(cell.h(1), cell.h(2), VM);
        cell.h(2).vms.start(VM, SimCell.MILLI, 300 * SimCell.MILLI);
        cell.within(REFUSAL_MS, () -> cell.runs(VM), "the moved definition does not start");
        for (int to : List.of(3, 2, 1, 3)) {
            SimHost from = cell.home();
            new SimMove(from, cell.h(to), VM, 0, 0, 1_000 * SimCell.MILLI).begin();
            cell.within(2 * REFUSAL_MS, () -> !from.vms.isRunning(VM), "the VM does not migrate to h" + to);
            cell.run(100);
        }
    }

    private static void manyRefusals(RecoveryStage cell) {
        for (VmId vm : List.of(VM, TWIN)) {
            for (int i = 0; i < 5; i++) {
                start(cell, 2, vm);
                cell.within(i < 2 ? REFUSAL_MS : 200, () -> !cell.h(2).vms.isActive(vm), "the hook holds libvirt up");
            }
        }
        cell.h(1).vms.stop(VM);
        cell.run(200);
        mustStart(cell, 2, TWIN);
    }

    private static void running(RecoveryStage cell) {
        mustBeRefused(cell, 2, TWIN);
        mustBeRefused(cell, 1, TWIN);
        cell.h(1).vms.stop(VM);
        mustStart(cell, 2, TWIN);
    }

    private static void down(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.loseFirstHost();
        cell.run(START_MS);
        mustBeRefused(cell, 2, TWIN);
        cell.recovery.startCoordinator();
        cell.within(3 * START_MS, () -> cell.runs(VM), "the VM does not restart");
    }

    private static void starting(RecoveryStage cell) {
        freeDisk(cell);
        cell.owners.passDiskOn(VM, TWIN);
        cell.h(2).vms.start(TWIN, SimCell.MILLI, 3 * REFUSAL_MS * SimCell.MILLI);
        cell.run(500);
        mustBeRefused(cell, 3, THIRD);
        mustBeRefused(cell, 2, THIRD);
        cell.within(2 * REFUSAL_MS, () -> cell.runs(TWIN), "the first VM does not start");
    }

    private static void unknown(RecoveryStage cell) {
        freeDisk(cell);
        cell.recovery.stallFeeds(cell.h(3), true);
        mustStart(cell, 2, TWIN);
        cell.run(2 * START_MS);
        mustBeRefused(cell, 3, THIRD);
    }

    private static void unscanned(RecoveryStage cell) {
        cell.h(1).vms.heardEnds = 1;
        cell.h(1).vms.libvirtHangs = true;
        cell.h(1).vms.stop(VM);
        mustStart(cell, 1, TWIN);
    }

    private static void migrated(RecoveryStage cell) {
        cell.recovery.stallFeeds(cell.h(1), true);
        cell.h(1).vms.heardEnds = 1;
        new SimMove(cell.h(1), cell.h(2), VM, 0, 0, 2_000 * SimCell.MILLI).begin();
        cell.run(1_500);
        cell.h(1).vms.libvirtHangs = true;
        cell.within(REFUSAL_MS, () -> !cell.h(1).vms.isRunning(VM), "the VM does not migrate");
        mustBeRefused(cell, 1, TWIN);
    }

    private static void left(RecoveryStage cell) {
        cell.owners.passDiskOn(VM, TWIN);
        cell.owners.blockJob(cell.h(1), VM, false, SimCell.MILLI);
        cell.h(1).vms.libvirtHangs = true;
        cell.h(1).vms.start(TWIN, 10 * SimCell.MILLI, SimCell.MILLI);
        cell.within(REFUSAL_MS, () -> cell.runs(TWIN), "a VM does not start on a free disk");
    }

    private static void briefly(RecoveryStage cell) {
        cell.h(2).vms.attachesDisksLater = true;
        mustStart(cell, 2, TWIN);
        cell.run(START_MS);
        cell.h(2).vms.stop(TWIN);
        cell.run(2 * START_MS);
        cell.failOver();
    }
}
