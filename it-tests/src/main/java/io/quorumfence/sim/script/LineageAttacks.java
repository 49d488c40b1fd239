package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InventoryAttacks.ANY;
import static io.quorumfence.sim.script.InventoryAttacks.mustEnd;
import static io.quorumfence.sim.script.InventoryAttacks.mustRun;
import static io.quorumfence.sim.script.InventoryAttacks.start;
import static io.quorumfence.sim.script.InventoryAttacks.stop;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.coordinator.core.recovery.VmRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.world.SimBackup;
import io.quorumfence.sim.world.SimBackup.OwnFiles;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Hosts that were away while a VM changed, and hosts that go back to a backup. */
final class LineageAttacks {
    private static final SimOwners.Setup AUTOSTART = new SimOwners.Setup(true, false, true);
    private static final long BOOT_MS = 20_000;
    private static final String DIFFER = "definitions-differ";

    private LineageAttacks() {}

    static List<Attack> all() {
        return Stream.concat(
                        Stream.of(OwnFiles.values()).flatMap(LineageAttacks::restores),
                        Stream.of(
                                autostart("old-host-boots-first", "its VM has a snapshot", LineageAttacks::oldHost),
                                autostart("unchanged-vm-boots-first", "another VM changed", LineageAttacks::unchanged),
                                attack("edit-unheard", "the only other host is off", LineageAttacks::editUnheard),
                                attack("edit-while-behind", "on a host that was away", LineageAttacks::editBehind),
                                attack("change-lost-for-good", "only a coordinator heard", LineageAttacks::lostForGood),
                                attack("edit-without-agent", "it raises no doubt", LineageAttacks::editWithoutAgent),
                                attack("snapshot-before-crash", "no agent saw it", LineageAttacks::lateSnapshot),
                                attack("doubt-chosen-here", "an operator keeps the old disk", LineageAttacks::keepOld),
                                attack("doubt-undefined", "that deletes no VM", LineageAttacks::undefineOld),
                                attack("new-definition-contested", "it has other disks", LineageAttacks::contested)))
                .toList();
    }

    private static Stream<Attack> restores(OwnFiles own) {
        String files = "-files-" + own.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return Stream.of(
                attack("restored-stopped" + files, "its VM has left the disk", cell -> restoredStopped(cell, own)),
                attack("restored-down" + files, "its VM awaits its restart", cell -> restoredDown(cell, own)),
                attack("restored-former-host" + files, "its VM went on", cell -> restoredFormerHost(cell, own)),
                autostart("restored-boots-first" + files, "with autostart", cell -> restoredFirst(cell, own)),
                autostart("restored-unchanged" + files, "it needs no operator", cell -> restoredUnchanged(cell, own)));
    }

    private static Attack autostart(String name, String what, Consumer<RecoveryStage> script) {
        return attack(name, what, 3, AUTOSTART, script);
    }

    private static void powerDown(RecoveryStage cell, int... hosts) {
        for (int number : hosts) {
            SimHost host = cell.h(number);
            List.copyOf(host.vms.all()).forEach(host.vms::stopForShutdown);
            host.shutDown(Fault.FOR_GOOD);
        }
        cell.run(3 * START_MS);
    }

    private static void boot(RecoveryStage cell, int... hosts) {
        for (int number : hosts) {
            cell.h(number).powerOn();
        }
        cell.run(BOOT_MS);
    }

    private static void mustStayOff(RecoveryStage cell) {
        cell.owners.startStored(cell.h(1));
        cell.run(BOOT_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the VM runs as " + cell.live());
    }

    private static void mustHave(RecoveryStage cell, int host, Optional<VmSpec> spec) {
        Optional<VmSpec> stored = cell.domains(host).stored(VM);
        cell.stage.must(stored.equals(spec), "DEFINITION", "h" + host + " has " + stored + ", not " + spec);
    }

    /** The VM is stopped when h1 goes off. It gets a snapshot on h2, and h1 is then the only host with power. */
    private static Optional<VmSpec> changeWhileAway(RecoveryStage cell) {
        stop(cell);
        powerDown(cell, 1);
        mustEnd(cell, start(cell, VM, 2), "");
        cell.owners.snapshot(cell.h(2), VM);
        Optional<VmSpec> latest = cell.live();
        cell.run(2 * START_MS);
        powerDown(cell, 2, 3);
        boot(cell, 1);
        return latest;
    }

    private static void oldHost(RecoveryStage cell) {
        Optional<VmSpec> latest = changeWhileAway(cell);
        mustStayOff(cell);
        boot(cell, 2, 3);
        cell.mustRunAs(latest, BOOT_MS);
    }

    private static void editBehind(RecoveryStage cell) {
        Optional<VmSpec> latest = changeWhileAway(cell);
        cell.owners.define(cell.h(1), VM);
        mustStayOff(cell);
        boot(cell, 2, 3);
        cell.mustRunAs(latest, BOOT_MS);
    }

    private static void unchanged(RecoveryStage cell) {
        Optional<VmSpec> before = cell.live();
        stop(cell);
        powerDown(cell, 1);
        cell.owners.snapshot(cell.h(2), DefaultCell.vmOf(2));
        cell.run(2 * START_MS);
        powerDown(cell, 2, 3);
        cell.h(1).powerOn();
        cell.mustRunAs(before, BOOT_MS);
    }

    private static void editUnheard(RecoveryStage cell) {
        stop(cell);
        powerDown(cell, 2, 3);
        cell.owners.edit(cell.h(1), VM);
        VmSpec edited = cell.domains(1).stored(VM).orElseThrow();
        cell.run(2 * START_MS);
        cell.coordinator.kill();
        powerDown(cell, 1);
        boot(cell, 2, 3);
        VmRequest.Wish wish = InventoryAttacks.wish(cell, VM, true, 2, ANY);
        var coordinator = cell.recovery.startCoordinator();
        mustEnd(cell, coordinator.ask(wish), "catalog-behind");
        boot(cell, 1);
        mustEnd(cell, coordinator.ask(wish), "");
        mustRun(cell, 2, edited);
    }

    private static void editWithoutAgent(RecoveryStage cell) {
        stop(cell);
        cell.h(1).agent.stop();
        cell.owners.edit(cell.h(1), VM);
        VmSpec edited = cell.domains(1).stored(VM).orElseThrow();
        cell.h(1).agent.start();
        cell.run(BOOT_MS);
        mustEnd(cell, start(cell, VM, 2), "");
        mustRun(cell, 2, edited);
    }

    private static void lateSnapshot(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.owners.snapshot(cell.h(1), VM);
        Optional<VmSpec> latest = cell.live();
        cell.loseFirstHost();
        boot(cell, 1);
        cell.recovery.startCoordinator();
        cell.mustRunAs(latest, BOOT_MS);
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
        VmRequest refused = start(cell, VM, ANY);
        mustEnd(cell, refused, DIFFER);
        String said = refused.outcome().map(VmRequest.Outcome::detail).orElse("");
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
        Optional<HostId> any = Optional.empty();
        mustEnd(cell, cell.coordinator.ask(new VmRequest.Wish(VM, true, any, any, true)), "");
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

    private static void restoredUnchanged(RecoveryStage cell, OwnFiles own) {
        Optional<VmSpec> before = cell.live();
        cell.recovery.backUp(cell.h(1));
        stop(cell);
        cell.loseFirstHost();
        restore(cell, own);
        cell.mustRunAs(before, START_MS);
    }

    private static void contested(RecoveryStage cell) {
        stop(cell);
        cell.owners.define(cell.h(2), VM);
        cell.run(2 * START_MS);
        cell.owners.startStored(cell.h(2));
        mustStayOff(cell);
        mustEnd(cell, start(cell, VM, ANY), DIFFER);
    }
}
