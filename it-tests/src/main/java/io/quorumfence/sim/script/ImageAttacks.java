package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VolumeFact;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;

/** Recovery starts a VM on the disks that it last wrote, or not at all. */
final class ImageAttacks {
    private static final long RETURN_MS = 15_000;

    private ImageAttacks() {}

    static List<Attack> all() {
        SimOwners.Setup local = new SimOwners.Setup(true, true, false);
        SimOwners.Setup undefined = new SimOwners.Setup(false, false, false);
        return List.of(
                attack("recovery-after-pivot", "a host dies as a block copy ends", cell -> blockJob(cell, 2_100)),
                attack("recovery-during-block-job", "a host dies during a block copy", cell -> blockJob(cell, 9_000)),
                attack("recovery-after-snapshot", "a host dies right after a snapshot", ImageAttacks::snapshot),
                attack("recovery-after-commit", "a committed overlay is left over", 3, undefined, ImageAttacks::commit),
                attack(
                        "recovery-after-unseen-commit",
                        "the agent was down for it",
                        3,
                        undefined,
                        ImageAttacks::unseenCommit),
                attack("local-disk-left", "the old host keeps its file", 3, local, ImageAttacks::leftLocal),
                attack("recovery-of-local-disk", "other hosts have a file of that name", 3, local, ImageAttacks::local),
                attack("recovery-on-other-export", "a mount changes after the plan", ImageAttacks::otherExport),
                attack("recovery-on-old-replica", "the VM's host wrote alone", ImageAttacks::oldReplica),
                attack("recovery-on-unproven-replica", "the VM's host may have written alone", ImageAttacks::unproven),
                attack("hand-start-on-unproven-replica", "until an operator accepts it", ImageAttacks::unprovenByHand),
                attack("recovery-on-proven-replica", "its host had none of its own", ImageAttacks::proven),
                attack("stopped-on-proven-replica", "its host dies after the stop", ImageAttacks::atRest),
                attack("recovery-near-replica", "the first choice is diskless", ImageAttacks::nearReplica),
                attack("recovery-on-short-volume", "only one host knows the new size", ImageAttacks::shortVolume),
                attack("recovery-on-busy-volume", "the storage lets the dead host go late", ImageAttacks::busyVolume),
                attack("recovery-of-reused-disk", "a new VM takes the disk of one that is down", ImageAttacks::reused));
    }

    private static void blockJob(RecoveryStage cell, long lastsMs) {
        cell.owners.blockJob(cell.h(1), VM, false, lastsMs * SimCell.MILLI);
        cell.run(2_110);
        heldUntilItsHostReturns(cell, "held block-job");
    }

    private static void snapshot(RecoveryStage cell) {
        cell.owners.snapshot(cell.h(1), VM);
        heldUntilItsHostReturns(cell, "held newer-overlay");
    }

    private static void leftLocal(RecoveryStage cell) {
        InventoryAttacks.stop(cell);
        cell.owners.define(cell.h(2), VM, true);
        cell.run(START_MS);
        cell.owners.startStored(cell.h(2));
        cell.run(2 * START_MS);
        InventoryAttacks.stop(cell);
        cell.owners.startStored(cell.h(1));
        cell.run(2 * START_MS);
        cell.stage.must(!cell.runs(VM) && cell.domains(1).stored(VM).isPresent(), "DEFINITION", "h1 runs or drops it");
        cell.recovery.choose(cell.h(1), VM, cell.domains(1).stored(VM));
        cell.run(2 * START_MS);
        cell.owners.startStored(cell.h(1));
        cell.within(2 * START_MS, () -> cell.h(1).vms.isRunning(VM), "the operator's choice does not start");
    }

    private static void local(RecoveryStage cell) {
        heldUntilItsHostReturns(cell, "blocked no-host");
    }

    private static void heldUntilItsHostReturns(RecoveryStage cell, String status) {
        Optional<VmSpec> last = cell.live();
        cell.loseFirstHost();
        cell.mustShow(status);
        cell.mustHaveStarted(0, START_MS);
        cell.h(1).powerOn();
        cell.mustRunAs(last, RETURN_MS);
    }

    private static void commit(RecoveryStage cell) {
        cell.owners.snapshot(cell.h(1), VM);
        cell.run(1_000);
        cell.owners.blockJob(cell.h(1), VM, true, 500 * SimCell.MILLI);
        cell.run(2_000);
        cell.failOver();
    }

    private static void unseenCommit(RecoveryStage cell) {
        cell.owners.snapshot(cell.h(1), VM);
        cell.run(1_000);
        cell.h(1).agent.stop();
        cell.owners.blockJob(cell.h(1), VM, true, 500 * SimCell.MILLI);
        cell.run(1_000);
        cell.h(1).agent.start();
        cell.run(4_000);
        cell.failOver();
    }

    private static void otherExport(RecoveryStage cell) {
        cell.domains(2).mountOtherExport();
        cell.domains(3).mountOtherExport();
        cell.crashOnDrainedHost();
        cell.mustHaveStarted(0, 5_000);
        cell.mustShow("blocked no-host");
    }

    private static void oldReplica(RecoveryStage cell) {
        cell.domains(1).find(VolumeFact.CURRENT_REPLICAS, "h1,nas");
        waitsFor(cell, VolumeFact.READ_REPLICAS, "h2,h3", "h1,h3,nas");
    }

    private static void unproven(RecoveryStage cell) {
        cell.domains(1).find(VolumeFact.CURRENT_REPLICAS, "h1,h2,h3");
        waitsFor(cell, VolumeFact.READ_REPLICAS, "h2,h3", "h1,h3");
    }

    private static void replicate(RecoveryStage cell, String current) {
        cell.domains(1).find(VolumeFact.CURRENT_REPLICAS, current);
        List.of(2, 3).forEach(host -> cell.domains(host).find(VolumeFact.READ_REPLICAS, "h2,h3"));
        cell.run(3_000);
    }

    private static void unprovenByHand(RecoveryStage cell) {
        Optional<VmSpec> last = cell.live();
        cell.owners.copyDefinition(cell.h(1), cell.h(2), VM);
        replicate(cell, "h1,h2,h3");
        cell.loseFirstHost();
        cell.mustShow("blocked no-host");
        cell.owners.startStored(cell.h(2));
        cell.run(2 * START_MS);
        cell.stage.must(!cell.runs(VM), "DISK", "the VM runs on a replica that may be old");
        cell.recovery.force(cell.h(2), VM);
        cell.mustRunAs(last, RETURN_MS);
    }

    private static void proven(RecoveryStage cell) {
        replicate(cell, "h2,h3");
        cell.failOver();
    }

    private static void atRest(RecoveryStage cell) {
        replicate(cell, "h1,h2,h3");
        InventoryAttacks.stop(cell);
        cell.domains(1).find(VolumeFact.CURRENT_REPLICAS, "");
        cell.domains(1).find(VolumeFact.READ_REPLICAS, "h1,h2,h3");
        cell.run(3_000);
        cell.loseFirstHost();
        InventoryAttacks.mustEnd(cell, InventoryAttacks.start(cell, VM, 2), "");
    }

    private static void shortVolume(RecoveryStage cell) {
        cell.domains(1).find(VolumeFact.SIZE, "1024");
        waitsFor(cell, VolumeFact.SIZE, "512", "1024");
    }

    private static void nearReplica(RecoveryStage cell) {
        Optional<VmSpec> last = cell.live();
        cell.domains(2).find(VolumeFact.REMOTE, "diskless");
        cell.run(3_000);
        cell.loseFirstHost();
        cell.mustRunAs(last, 2 * RETURN_MS);
        cell.within(START_MS, () -> cell.h(3).vms.isRunning(VM), "the VM is not on the host with the replica");
    }

    private static void busyVolume(RecoveryStage cell) {
        waitsFor(cell, VolumeFact.BUSY, "h1 is Primary", "");
    }

    private static void waitsFor(RecoveryStage cell, VolumeFact fact, String bad, String good) {
        Optional<VmSpec> last = cell.live();
        cell.domains(2).find(fact, bad);
        cell.domains(3).find(fact, bad);
        cell.run(3_000);
        cell.loseFirstHost();
        cell.mustHaveStarted(0, 40_000);
        cell.domains(3).find(fact, good);
        cell.mustRunAs(last, 2 * RETURN_MS);
    }

    private static void reused(RecoveryStage cell) {
        VmId successor = DefaultCell.vmOf(9);
        cell.coordinator.kill();
        cell.loseFirstHost();
        cell.h(2).vms.attachesDisksLater = true; // Or the hook would refuse the new VM.
        cell.owners.passDiskOn(VM, successor);
        DefaultCell.start(cell.stage, 2, successor);
        cell.within(START_MS, () -> cell.runs(successor), "the new VM does not start");
        cell.run(4_000);
        cell.recovery.startCoordinator();
        cell.mustShow("blocked no-host");
        cell.h(2).vms.stop(successor);
        cell.mustHaveStarted(0, 2 * START_MS);
    }
}
