package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;

/** Migrations that separate a running VM from its stored definition. */
final class LastDefinitionAttacks {
    private LastDefinitionAttacks() {}

    static List<Attack> all() {
        SimOwners.Setup auto = new SimOwners.Setup(true, false, true);
        return List.of(
                attack(
                        "recovery-after-plain-migration",
                        "the VM arrives transient",
                        3,
                        auto,
                        LastDefinitionAttacks::plain),
                attack("recovery-keeps-last-definition", "it was moved offline", LastDefinitionAttacks::movedOffline),
                attack(
                        "recovery-keeps-edit-on-source",
                        "an owner edits on the old host",
                        LastDefinitionAttacks::editOnSource),
                attack(
                        "recovery-after-late-update",
                        "the disks change again meanwhile",
                        LastDefinitionAttacks::lateUpdate),
                attack("recovery-refuses-last-definition", "its host missed a snapshot", LastDefinitionAttacks::missed),
                attack(
                        "recovery-defines-during-snapshot",
                        "libvirt misses the definition",
                        LastDefinitionAttacks::raced),
                attack("recovery-admits-arrival", "it comes just after a snapshot", LastDefinitionAttacks::soonBack),
                attack(
                        "recovery-updates-on-arrival",
                        "the VM meets an outdated definition",
                        LastDefinitionAttacks::outdated));
    }

    private static void migratePlainly(RecoveryStage cell, int from, int to) {
        cell.domains(from).leavesDefinition.add(VM);
        new SimMove(cell.h(from), cell.h(to), VM, SimCell.MILLI, SimCell.MILLI, SimCell.MILLI).begin();
        cell.within(2 * START_MS, () -> cell.domains(to).running(VM).isPresent(), "the VM does not migrate");
        cell.run(START_MS);
    }

    private static void snapshot(RecoveryStage cell) {
        cell.owners.snapshot(cell.home(), VM);
        cell.run(START_MS);
    }

    private static void mustStore(RecoveryStage cell, int host, Optional<VmSpec> spec) {
        Optional<VmSpec> stored = cell.domains(host).stored(VM);
        cell.stage.must(stored.equals(spec), "DEFINITION", "h" + host + " stores " + stored + " instead of " + spec);
    }

    private static void plain(RecoveryStage cell) {
        migratePlainly(cell, 1, 2);
        snapshot(cell);
        migratePlainly(cell, 2, 3);
        snapshot(cell);
        mustStore(cell, 1, Optional.empty());
        mustStore(cell, 3, cell.live());
        cell.stage.must(cell.domains(3).hasAutostart(VM), "DEFINITION", "the VM lost its autostart");
    }

    private static void moveDefinition(RecoveryStage cell) {
        cell.owners.moveDefinition(cell.h(1), cell.h(2), VM);
        cell.run(START_MS);
    }

    private static void movedOffline(RecoveryStage cell) {
        moveDefinition(cell);
        snapshot(cell);
        cell.failOver();
        snapshot(cell);
        mustStore(cell, 2, cell.live());
    }

    private static void editOnSource(RecoveryStage cell) {
        migratePlainly(cell, 1, 2);
        cell.owners.edit(cell.h(1), VM);
        Optional<VmSpec> edited = cell.domains(1).stored(VM);
        cell.run(START_MS);
        snapshot(cell);
        mustStore(cell, 1, edited);
    }

    private static void lateUpdate(RecoveryStage cell) {
        moveDefinition(cell);
        cell.domains(2).afterUpdate = () -> cell.h(2).vms.libvirtHangs = true;
        cell.owners.snapshot(cell.h(1), VM);
        cell.within(START_MS, () -> cell.domains(2).stored(VM).equals(cell.live()), "h2 does not follow the disk");
        cell.domains(2).afterUpdate = () -> {};
        snapshot(cell);
        cell.h(2).vms.libvirtHangs = false;
        cell.run(START_MS);
        mustStore(cell, 2, cell.live());
    }

    private static void missed(RecoveryStage cell) {
        moveDefinition(cell);
        Optional<VmSpec> old = cell.live();
        cell.stage.powerOff(2);
        snapshot(cell);
        cell.h(1).vms.stop(VM);
        cell.run(START_MS);
        cell.h(2).powerOn();
        cell.run(8 * START_MS);
        cell.owners.startStored(cell.h(2));
        cell.run(2 * START_MS);
        mustStore(cell, 2, old);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the old definition has started");
    }

    private static void outdated(RecoveryStage cell) {
        migratePlainly(cell, 1, 2);
        cell.recovery.stallFeeds(cell.h(1), true);
        cell.run(6 * START_MS);
        snapshot(cell);
        migratePlainly(cell, 2, 1);
        mustStore(cell, 1, cell.live());
    }

    private static void soonBack(RecoveryStage cell) {
        migratePlainly(cell, 1, 2);
        cell.h(1).vms.libvirtHangs = true;
        snapshot(cell);
        cell.h(1).vms.libvirtHangs = false;
        migratePlainly(cell, 2, 1);
        mustStore(cell, 1, cell.live());
    }

    private static void raced(RecoveryStage cell) {
        migratePlainly(cell, 1, 2);
        cell.owners.endEarlierSnapshot(cell.h(2), VM);
        cell.run(START_MS);
        mustStore(cell, 2, cell.live());
    }
}
