package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;

/** What recovery does with the definitions that hosts have stored, and with their owners' acts. */
final class DefinitionAttacks {
    private static final long BOOT_MS = 8_000;

    private DefinitionAttacks() {}

    static List<Attack> all() {
        SimOwners.Setup plain = SimOwners.Setup.PLAIN;
        SimOwners.Setup auto = new SimOwners.Setup(true, false, true);
        return List.of(
                attack("recovery-after-undefine", "an owner deletes a VM that is down", DefinitionAttacks::undefine),
                attack("recovery-after-undefine-at-boot", "the same before a first scan", DefinitionAttacks::atBoot),
                attack("recovery-after-edit", "an owner repairs a VM that is down", DefinitionAttacks::editAtHome),
                attack("recovery-after-edit-elsewhere", "the same on another host", DefinitionAttacks::editElsewhere),
                attack("recovery-keeps-newer-edit", "an owner edits in advance", DefinitionAttacks::editInAdvance),
                attack("recovery-removes-spare-copy", "a VM changes disks elsewhere", DefinitionAttacks::spareCopy),
                attack("recovery-refuses-autostart", "the old host returns", 3, auto, DefinitionAttacks::autostart),
                attack("recovery-refuses-cut-off-host", "it can only read beats", DefinitionAttacks::cutOff),
                attack("recovery-after-broken-start", "a destination dies", 5, plain, DefinitionAttacks::brokenStart),
                attack("recovery-drain", "autostart follows a drained VM", 3, auto, DefinitionAttacks::drain),
                attack("recovery-during-migration", "the source dies", DefinitionAttacks::sourceDies));
    }

    private static void crashUnplanned(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.h(1).vms.crash(VM);
        cell.run(1_000);
    }

    private static void resumePlanning(RecoveryStage cell) {
        cell.run(4_000);
        cell.recovery.startCoordinator();
    }

    private static void undefine(RecoveryStage cell) {
        crashUnplanned(cell);
        cell.owners.undefine(VM);
        resumePlanning(cell);
        cell.mustHaveStarted(0, 2 * START_MS);
        cell.mustShow("not listed");
    }

    private static void atBoot(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.stage.powerOff(1);
        cell.h(1).powerOn();
        cell.within(BOOT_MS, () -> cell.h(1).up, "h1 does not boot");
        cell.owners.undefine(VM);
        cell.run(BOOT_MS);
        cell.recovery.startCoordinator();
        cell.mustShow("held definition-gone");
    }

    private static void editAtHome(RecoveryStage cell) {
        crashUnplanned(cell);
        startsAsEditedOn(cell, 1);
    }

    private static void editElsewhere(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.loseFirstHost();
        startsAsEditedOn(cell, 3);
    }

    private static void startsAsEditedOn(RecoveryStage cell, int host) {
        cell.owners.edit(cell.h(host), VM);
        Optional<VmSpec> edited = cell.domains(host).stored(VM);
        resumePlanning(cell);
        cell.mustRunAs(edited, 2 * START_MS);
    }

    private static void editInAdvance(RecoveryStage cell) {
        cell.owners.edit(cell.h(2), VM);
        cell.owners.edit(cell.h(3), VM);
        List<Optional<VmSpec>> edits =
                List.of(cell.domains(2).stored(VM), cell.domains(3).stored(VM));
        cell.run(2_000);
        cell.failOver();
        cell.stage.must(
                cell.recovery.domains(cell.home()).stored(VM).equals(edits.get(cell.home().index - 1)),
                "DEFINITION",
                "the owner's newer edit is gone");
    }

    private static void spareCopy(RecoveryStage cell) {
        cell.h(1).vms.stop(VM);
        cell.run(3_000);
        DefaultCell.start(cell.stage, 2, VM);
        cell.within(2 * START_MS, () -> cell.runs(VM), "the VM does not start by hand");
        cell.run(2_000);
        cell.stage.must(cell.domains(1).stored(VM).isPresent(), "DEFINITION", "an equal definition was removed");
        cell.owners.snapshot(cell.h(2), VM);
        mustBeRemoved(cell);
    }

    private static void mustBeRemoved(RecoveryStage cell) {
        cell.within(BOOT_MS, () -> cell.domains(1).stored(VM).isEmpty(), "h1 keeps its old definition");
    }

    private static void changeElsewhereAndStop(RecoveryStage cell) {
        cell.owners.snapshot(cell.home(), VM);
        cell.run(1_000);
        cell.home().vms.stop(VM);
        cell.run(3_000);
    }

    private static void autostart(RecoveryStage cell) {
        cell.failOver();
        mustHaveAutostart(cell);
        changeElsewhereAndStop(cell);
        cell.h(1).powerOn();
        mustBeRemoved(cell);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the old definition has started");
    }

    private static void mustHaveAutostart(RecoveryStage cell) {
        cell.within(START_MS, () -> cell.recovery.domains(cell.home()).hasAutostart(VM), "the VM lost its autostart");
    }

    private static void cutOff(RecoveryStage cell) {
        cell.failOver();
        changeElsewhereAndStop(cell);
        cell.stage.cell.cutAll(cell.h(1), 1);
        cell.h(1).powerOn();
        cell.run(BOOT_MS);
        cell.owners.startStored(cell.h(1));
        cell.run(2 * START_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the old definition has started");
    }

    /** The definition that recovery stored there is new to that host's next agent, but it is no owner's edit. */
    private static void brokenStart(RecoveryStage cell) {
        cell.crashOnDrainedHost();
        cell.within(2 * START_MS, () -> cell.recovery.starts == 1, "the VM is not restarted");
        SimHost first = cell.stage.cell.hosts().stream()
                .filter(host ->
                        host.index > 0 && cell.recovery.domains(host).stored(VM).isPresent())
                .findFirst()
                .orElseThrow();
        first.powerOff("scripted");
        cell.run(1_000);
        cell.within(3 * DefaultCell.FAST_BUDGET_MS, () -> cell.runs(VM), "the VM is not restarted again");
        cell.run(1_000);
        cell.owners.snapshot(cell.home(), VM);
        Optional<VmSpec> last = cell.live();
        cell.run(1_000);
        cell.coordinator.kill();
        cell.home().vms.crash(VM);
        first.powerOn();
        cell.run(BOOT_MS);
        cell.recovery.startCoordinator();
        cell.mustRunAs(last, 2 * START_MS);
    }

    private static void drain(RecoveryStage cell) {
        cell.recovery.drain(cell.h(1));
        cell.within(BOOT_MS, () -> cell.h(1).vms.isEmpty(), "h1 is not drained");
        mustHaveAutostart(cell);
        cell.mustHaveStarted(0, START_MS);
    }

    private static void sourceDies(RecoveryStage cell) {
        Optional<VmSpec> before = cell.live();
        new SimMove(cell.h(1), cell.h(2), VM, SimCell.MILLI, SimCell.MILLI, 90_000 * SimCell.MILLI).begin();
        cell.within(START_MS, () -> cell.h(2).vms.isRunning(VM), "the migration does not begin");
        cell.loseFirstHost();
        cell.within(BOOT_MS, () -> cell.live().isPresent(), "the half-received VM is in the way");
        cell.mustRunAs(before, 0);
    }
}
