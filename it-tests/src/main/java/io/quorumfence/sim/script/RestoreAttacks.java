package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InventoryAttacks.ANY;
import static io.quorumfence.sim.script.InventoryAttacks.mustEnd;
import static io.quorumfence.sim.script.InventoryAttacks.mustRun;
import static io.quorumfence.sim.script.InventoryAttacks.start;
import static io.quorumfence.sim.script.InventoryAttacks.stop;
import static io.quorumfence.sim.script.LineageAttacks.BOOT_MS;
import static io.quorumfence.sim.script.LineageAttacks.DIFFER;
import static io.quorumfence.sim.script.LineageAttacks.autostart;
import static io.quorumfence.sim.script.LineageAttacks.boot;
import static io.quorumfence.sim.script.LineageAttacks.mustHave;
import static io.quorumfence.sim.script.LineageAttacks.mustStayOff;
import static io.quorumfence.sim.script.LineageAttacks.powerDown;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.world.SimBackup;
import io.quorumfence.sim.world.SimBackup.OwnFiles;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Hosts that go back to a backup. */
final class RestoreAttacks {
    private RestoreAttacks() {}

    static List<Attack> all() {
        return Stream.concat(
                        Stream.of(OwnFiles.values()).flatMap(RestoreAttacks::restores),
                        Stream.of(
                                attack(
                                        "restored-beside-stale-peer",
                                        "it lacks the changes too",
                                        RestoreAttacks::stalePeer),
                                attack("restored-in-commit", "to the base image", RestoreAttacks::duringCommit),
                                attack("change-lost-for-good", "only a coordinator heard", RestoreAttacks::lostForGood),
                                attack(
                                        "lost-change-forgotten",
                                        "an operator stops the held VM",
                                        RestoreAttacks::lostAndStopped),
                                attack("edit-lost-for-good", "of a stopped VM", RestoreAttacks::lostEdit),
                                attack("run-lost-for-good", "only a heartbeat named it", RestoreAttacks::lostRun),
                                attack("edited-before-agent", "after a boot", RestoreAttacks::editedBeforeAgent),
                                attack("edited-before-catalog", "after a restore", RestoreAttacks::editedBeforeCatalog),
                                attack("doubt-chosen-here", "an operator keeps the old disk", RestoreAttacks::keepOld),
                                attack("doubt-undefined", "that deletes no VM", RestoreAttacks::undefineOld)))
                .toList();
    }

    private static Stream<Attack> restores(OwnFiles own) {
        String files = "-files-" + own.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return Stream.of(
                attack("restored-pair" + files, "the third host is off", cell -> restoredPair(cell, own)),
                attack("restored-stopped" + files, "its VM has left the disk", cell -> restoredStopped(cell, own)),
                attack("restored-down" + files, "its VM awaits its restart", cell -> restoredDown(cell, own)),
                attack("restored-former-host" + files, "its VM went on", cell -> restoredFormerHost(cell, own)),
                autostart("restored-boots-first" + files, "with autostart", cell -> restoredFirst(cell, own)),
                autostart("restored-unused-edit" + files, "of its disk", cell -> restoredUnusedEdit(cell, own)),
                autostart("restored-unchanged" + files, "it needs no operator", cell -> restoredUnchanged(cell, own)));
    }

    /** Backs h1 up, and lets its VM move to a copy of its disk. */
    private static Optional<VmSpec> leaveDiskAfterBackup(RecoveryStage cell) {
        cell.recovery.backUp(cell.h(1));
        Optional<VmSpec> latest = cell.copyDisk(VM);
        cell.run(2 * START_MS);
        return latest;
    }

    private static void restore(RecoveryStage cell, OwnFiles own) {
        SimBackup backup = cell.recovery.lastBackup(cell.h(1)).orElseThrow();
        backup.restore(own);
        boot(cell, 1);
    }

    /** Returns the catalog's version. h1 has the old one. */
    private static VmSpec raiseDoubt(RecoveryStage cell, OwnFiles own) {
        Optional<VmSpec> old = cell.live();
        VmSpec latest = leaveDiskAfterBackup(cell).orElseThrow();
        stop(cell);
        cell.loseFirstHost();
        restore(cell, own);
        mustStayOff(cell);
        TrackedIntent refused = start(cell, VM, ANY);
        mustEnd(cell, refused, DIFFER);
        String said = refused.outcome().map(VmIntent.Result::detail).orElse("");
        cell.stage.must(
                Stream.of(old.orElseThrow().disk().path(), latest.disk().path(), "qf vm define vm1 --force on h1")
                        .allMatch(said::contains),
                "DEFINITION",
                "the refusal says: " + said);
        mustHave(cell, 1, old);
        return latest;
    }

    private static void restoredStopped(RecoveryStage cell, OwnFiles own) {
        VmSpec latest = raiseDoubt(cell, own);
        cell.recovery.choose(cell.h(1), VM, Optional.empty());
        cell.run(2 * START_MS);
        mustEnd(cell, start(cell, VM, 2), "");
        mustRun(cell, 2, latest);
    }

    private static void keepOld(RecoveryStage cell) {
        raiseDoubt(cell, OwnFiles.GO_BACK);
        Optional<VmSpec> old = cell.domains(1).stored(VM);
        cell.recovery.choose(cell.h(1), VM, old);
        cell.run(2 * START_MS);
        mustEnd(cell, start(cell, VM, 2), "");
        mustRun(cell, 2, old.orElseThrow());
    }

    private static void undefineOld(RecoveryStage cell) {
        VmSpec latest = raiseDoubt(cell, OwnFiles.GO_BACK);
        cell.domains(1).undefine(VM);
        cell.run(2 * START_MS);
        mustEnd(cell, start(cell, VM, 1), "definition-gone");
        mustEnd(cell, cell.coordinator.ask(VM, new VmIntent.Wish(VmIntent.Goal.START, null, null, true)), "");
        cell.mustRunAs(Optional.of(latest), START_MS);
    }

    private static void restoredDown(RecoveryStage cell, OwnFiles own) {
        Optional<VmSpec> latest = leaveDiskAfterBackup(cell);
        cell.coordinator.kill();
        cell.loseFirstHost();
        restore(cell, own);
        cell.recovery.startCoordinator();
        mustStayOff(cell);
        cell.mustShow("held " + DIFFER);
        cell.recovery.force(cell.h(2), VM);
        cell.mustRunAs(latest, BOOT_MS);
        cell.run(START_MS);
        mustHave(cell, cell.home().index + 1, latest);
    }

    /** The VM is down on h2 when h1 returns, so that an edit on h1 would count. */
    private static void restoredFormerHost(RecoveryStage cell, OwnFiles own) {
        stop(cell);
        mustEnd(cell, start(cell, VM, 2), "");
        cell.run(START_MS);
        cell.owners.define(cell.h(1), VM);
        cell.recovery.backUp(cell.h(1));
        cell.domains(1).undefine(VM);
        cell.owners.snapshot(cell.h(2), VM);
        Optional<VmSpec> latest = cell.live();
        cell.run(2 * START_MS);
        cell.coordinator.kill();
        cell.loseFirstHost();
        cell.h(2).vms.crash(VM);
        restore(cell, own);
        cell.recovery.startCoordinator();
        cell.mustRunAs(latest, BOOT_MS);
    }

    private static void lostForGood(RecoveryStage cell) {
        cell.recovery.stallFeeds(cell.h(2), true);
        cell.recovery.stallFeeds(cell.h(3), true);
        Optional<VmSpec> latest = leaveDiskAfterBackup(cell);
        cell.loseFirstHost();
        restore(cell, OwnFiles.GO_BACK);
        cell.recovery.stallFeeds(cell.h(2), false);
        cell.recovery.stallFeeds(cell.h(3), false);
        mustStayOff(cell);
        cell.mustShow("held catalog-behind");
        cell.recovery.choose(cell.h(1), VM, latest);
        cell.mustRunAs(latest, BOOT_MS);
    }

    private static void lostAndStopped(RecoveryStage cell) {
        cell.coordinator.kill();
        List.of(2, 3).forEach(host -> cell.recovery.stallFeeds(cell.h(host), true));
        VmSpec latest = leaveDiskAfterBackup(cell).orElseThrow();
        cell.loseFirstHost();
        List.of(2, 3).forEach(host -> cell.recovery.stallFeeds(cell.h(host), false));
        SimPlanner next = cell.recovery.startCoordinator();
        var stop = next.ask(VM, new VmIntent.Wish(VmIntent.Goal.STOP, null, null, false));
        cell.within(BOOT_MS, () -> stop.outcome().isPresent(), "the stop has no outcome");
        restore(cell, OwnFiles.GO_BACK);
        powerDown(cell, 1);
        boot(cell, 1);
        mustEnd(cell, next.ask(VM, InventoryAttacks.wish(cell, VmIntent.Goal.START, 2)), "catalog-behind");
        cell.recovery.choose(cell.h(1), VM, Optional.of(latest));
        cell.run(2 * START_MS);
        mustEnd(cell, next.ask(VM, InventoryAttacks.wish(cell, VmIntent.Goal.START, 2)), "");
        mustRun(cell, 2, latest);
    }

    private static void restoredFirst(RecoveryStage cell, OwnFiles own) {
        leaveDiskAfterBackup(cell);
        stop(cell);
        powerDown(cell, 1, 2, 3);
        restore(cell, own);
        mustStayOff(cell);
        boot(cell, 2, 3);
        mustStayOff(cell);
        mustEnd(cell, start(cell, VM, ANY), DIFFER);
    }

    private static void restoredUnusedEdit(RecoveryStage cell, OwnFiles own) {
        cell.recovery.backUp(cell.h(1));
        stop(cell);
        cell.owners.edit(cell.h(1), VM);
        cell.run(2 * START_MS);
        cell.loseFirstHost();
        restore(cell, own);
        mustStayOff(cell);
        mustEnd(cell, start(cell, VM, ANY), DIFFER);
    }

    private static void restoredUnchanged(RecoveryStage cell, OwnFiles own) {
        Optional<VmSpec> before = cell.live();
        cell.recovery.backUp(cell.h(1));
        stop(cell);
        cell.loseFirstHost();
        restore(cell, own);
        cell.mustRunAs(before, START_MS);
    }

    private static void restoredPair(RecoveryStage cell, OwnFiles own) {
        SimBackup third = cell.recovery.backUp(cell.h(3));
        leaveDiskAfterBackup(cell);
        stop(cell);
        powerDown(cell, 1, 2, 3);
        third.restore(own);
        cell.h(3).powerOn();
        restore(cell, own);
        cell.owners.define(cell.h(1), other(0));
        mustStayOff(cell);
        boot(cell, 2);
        mustEnd(cell, start(cell, VM, ANY), DIFFER);
    }

    private static VmId other(int number) {
        return new VmId(new UUID(7, number));
    }

    /** So many VMs change after the first that no beat names it. */
    private static void stalePeer(RecoveryStage cell) {
        Runnable defineMany = () -> {
            IntStream.range(0, 20).forEach(number -> cell.owners.define(cell.h(1), other(number)));
            cell.run(2 * START_MS);
        };
        defineMany.run();
        powerDown(cell, 3);
        cell.run(BOOT_MS);
        leaveDiskAfterBackup(cell);
        stop(cell);
        defineMany.run();
        powerDown(cell, 1, 2);
        cell.h(3).powerOn();
        restore(cell, OwnFiles.GO_BACK);
        cell.owners.startStored(cell.h(1));
        cell.run(BOOT_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the VM runs as " + cell.live());
    }

    private static void duringCommit(RecoveryStage cell) {
        cell.recovery.backUp(cell.h(1));
        cell.owners.snapshot(cell.h(1), VM);
        cell.run(2 * START_MS);
        cell.owners.blockJob(cell.h(1), VM, true, Fault.FOR_GOOD);
        cell.run(2 * START_MS);
        cell.loseFirstHost();
        restore(cell, OwnFiles.STAY);
        cell.mustShow("held " + DIFFER);
    }

    private static void lostRun(RecoveryStage cell) {
        VmId vm = other(0);
        cell.coordinator.kill();
        powerDown(cell, 2, 3);
        cell.recovery.backUp(cell.h(1));
        cell.owners.define(cell.h(1), vm);
        cell.owners.startStored(cell.h(1));
        cell.within(BOOT_MS, () -> cell.runs(vm), "the new VM does not start");
        cell.run(2 * START_MS);
        cell.h(1).powerOff("injected");
        restore(cell, OwnFiles.GO_BACK);
        boot(cell, 2, 3);
        cell.recovery.startCoordinator();
        cell.run(BOOT_MS);
        String shown = cell.recovery.status(vm);
        cell.stage.must(shown.startsWith("blocked no-definition"), "DEFINITION", "the lost VM is " + shown);
        cell.recovery.forget(cell.h(1), vm);
        cell.within(BOOT_MS, () -> cell.recovery.status(vm).equals("not listed"), "the forgotten VM stays listed");
    }

    private static void editedBeforeAgent(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.loseFirstHost();
        cell.h(1).powerOn();
        while (!cell.h(1).agent.isUp()) {
            cell.run(1);
        }
        cell.h(1).agent.stop();
        cell.owners.edit(cell.h(1), VM);
        Optional<VmSpec> edited = cell.domains(1).stored(VM);
        cell.h(1).agent.start();
        cell.run(BOOT_MS);
        cell.recovery.startCoordinator();
        cell.mustRunAs(edited, BOOT_MS);
    }

    private static void editedBeforeCatalog(RecoveryStage cell) {
        cell.recovery.backUp(cell.h(1));
        cell.coordinator.kill();
        cell.loseFirstHost();
        cell.recovery.stallFeeds(cell.h(1), true);
        restore(cell, OwnFiles.ARE_LOST);
        cell.owners.edit(cell.h(1), VM);
        Optional<VmSpec> edited = cell.domains(1).stored(VM);
        cell.run(START_MS);
        cell.recovery.stallFeeds(cell.h(1), false);
        cell.run(BOOT_MS);
        cell.recovery.startCoordinator();
        cell.mustRunAs(edited, BOOT_MS);
    }

    private static void lostEdit(RecoveryStage cell) {
        stop(cell);
        powerDown(cell, 2, 3);
        cell.owners.edit(cell.h(1), VM);
        Optional<VmSpec> edited = cell.domains(1).stored(VM);
        cell.run(2 * START_MS);
        SimBackup backup = cell.recovery.backUp(cell.h(1));
        powerDown(cell, 1);
        backup.restore(OwnFiles.ARE_LOST);
        boot(cell, 1, 2, 3);
        mustEnd(cell, start(cell, VM, ANY), "catalog-behind");
        cell.recovery.choose(cell.h(1), VM, edited);
        cell.run(2 * START_MS);
        mustEnd(cell, start(cell, VM, 2), "");
        mustRun(cell, 2, edited.orElseThrow());
    }
}
