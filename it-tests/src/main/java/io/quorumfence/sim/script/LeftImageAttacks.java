package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InventoryAttacks.mustEnd;
import static io.quorumfence.sim.script.InventoryAttacks.start;
import static io.quorumfence.sim.script.InventoryAttacks.stop;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;

/** A definition with an image that its VM has left comes back while the agent watches. */
final class LeftImageAttacks {
    private LeftImageAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("left-image-defined", "for a stopped VM", LeftImageAttacks::defined),
                attack("left-image-chosen", "with qf, but without force", LeftImageAttacks::unforced),
                attack("left-image-started-at-once", "before a scan", LeftImageAttacks::atOnce),
                attack("left-image-under-overlay", "a snapshot follows", LeftImageAttacks::underOverlay),
                attack("left-image-defined-in-run", "the VM crashes, and later stops", LeftImageAttacks::inRun),
                attack("left-overlay-defined", "it has been committed since", LeftImageAttacks::committedOverlay),
                attack("left-overlay-renewed", "a new one has its name", LeftImageAttacks::renewedOverlay),
                attack("left-image-committed", "that needs no operator", LeftImageAttacks::committed));
    }

    /** Returns the definition from before the snapshot. */
    private static VmSpec snapshot(RecoveryStage cell) {
        VmSpec old = cell.live().orElseThrow();
        cell.owners.snapshot(cell.h(1), VM);
        cell.run(2 * START_MS);
        return old;
    }

    private static void mustNotStartByHand(RecoveryStage cell) {
        cell.owners.startStored(cell.home());
        cell.run(2 * START_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the VM runs as " + cell.live());
    }

    private static void defined(RecoveryStage cell) {
        VmSpec old = snapshot(cell);
        stop(cell);
        cell.owners.putBack(cell.h(1), old);
        cell.run(2 * START_MS);
        mustNotStartByHand(cell);
        mustEnd(cell, start(cell, VM, 2), "definitions-differ");
        cell.recovery.choose(cell.h(1), VM, Optional.of(old));
        cell.run(2 * START_MS);
        cell.owners.startStored(cell.h(1));
        cell.mustRunAs(Optional.of(old), START_MS);
    }

    private static void unforced(RecoveryStage cell) {
        VmSpec old = snapshot(cell);
        stop(cell);
        cell.recovery.define(cell.h(1), old);
        cell.run(2 * START_MS);
        mustNotStartByHand(cell);
    }

    private static void atOnce(RecoveryStage cell) {
        VmSpec old = snapshot(cell);
        stop(cell);
        cell.owners.putBack(cell.h(1), old);
        mustNotStartByHand(cell);
    }

    private static void underOverlay(RecoveryStage cell) {
        VmSpec old = snapshot(cell);
        stop(cell);
        cell.owners.putBack(cell.h(1), old);
        cell.owners.snapshotOffline(cell.h(1), VM);
        cell.run(2 * START_MS);
        mustNotStartByHand(cell);
    }

    private static void inRun(RecoveryStage cell) {
        VmSpec old = snapshot(cell);
        Optional<VmSpec> latest = cell.live();
        cell.owners.putBack(cell.h(1), old);
        cell.run(2 * START_MS);
        cell.h(1).vms.crash(VM);
        cell.mustRunAs(latest, 10 * START_MS);
        cell.run(2 * START_MS);
        stop(cell);
        mustNotStartByHand(cell);
        mustEnd(cell, start(cell, VM, 2), "catalog-behind");
    }

    /** Returns the definition from between a snapshot and its commit, after which the VM is stopped. */
    private static VmSpec backUp(RecoveryStage cell) {
        snapshot(cell);
        VmSpec onOverlay = cell.live().orElseThrow();
        cell.owners.blockJob(cell.h(1), VM, true, START_MS * SimCell.MILLI);
        cell.run(3 * START_MS);
        stop(cell);
        return onOverlay;
    }

    private static void committedOverlay(RecoveryStage cell) {
        cell.owners.putBack(cell.h(1), backUp(cell));
        cell.run(2 * START_MS);
        mustNotStartByHand(cell);
        mustEnd(cell, start(cell, VM, 2), "definitions-differ");
    }

    private static void renewedOverlay(RecoveryStage cell) {
        VmSpec renewed = cell.owners.renewOverlay(cell.h(1), backUp(cell));
        cell.run(2 * START_MS);
        cell.owners.startStored(cell.h(1));
        cell.mustRunAs(Optional.of(renewed), START_MS);
    }

    private static void committed(RecoveryStage cell) {
        snapshot(cell);
        stop(cell);
        VmSpec committed = cell.owners.commitOffline(cell.h(1), VM);
        cell.owners.startStored(cell.h(1));
        cell.mustRunAs(Optional.of(committed), START_MS);
    }
}
