package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InventoryAttacks.ANY;
import static io.quorumfence.sim.script.InventoryAttacks.mustEnd;
import static io.quorumfence.sim.script.InventoryAttacks.mustRun;
import static io.quorumfence.sim.script.InventoryAttacks.start;
import static io.quorumfence.sim.script.InventoryAttacks.stop;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Hosts that were away while a VM changed, and edits that no agent saw. */
final class LineageAttacks {
    private static final SimOwners.Setup AUTOSTART = new SimOwners.Setup(true, false, true);
    static final long BOOT_MS = 20_000;
    static final String DIFFER = "definitions-differ";

    private LineageAttacks() {}

    static List<Attack> all() {
        return List.of(
                autostart("old-host-boots-first", "its VM has a snapshot", LineageAttacks::oldHost),
                autostart("unchanged-vm-boots-first", "another VM changed", LineageAttacks::unchanged),
                attack("edit-unheard", "the only other host is off", LineageAttacks::editUnheard),
                attack("edit-while-behind", "on a host that was away", LineageAttacks::editBehind),
                attack("edit-without-agent", "it raises no doubt", LineageAttacks::editWithoutAgent),
                attack("snapshot-before-crash", "no agent saw it", LineageAttacks::lateSnapshot),
                attack("spare-changes-while-off", "it keeps an old disk", LineageAttacks::spareRewritten),
                attack("deleted-vm-defined-again", "on its former backing file", LineageAttacks::definedAgain),
                attack("new-definition-contested", "it has other disks", LineageAttacks::contested));
    }

    static Attack autostart(String name, String what, Consumer<RecoveryStage> script) {
        return attack(name, what, 3, AUTOSTART, script);
    }

    static void powerDown(RecoveryStage cell, int... hosts) {
        for (int number : hosts) {
            SimHost host = cell.h(number);
            List.copyOf(host.vms.all()).forEach(host.vms::stopForShutdown);
            host.shutDown(Fault.FOR_GOOD);
        }
        cell.run(3 * START_MS);
    }

    static void boot(RecoveryStage cell, int... hosts) {
        for (int number : hosts) {
            cell.h(number).powerOn();
        }
        cell.run(BOOT_MS);
    }

    static void mustStayOff(RecoveryStage cell) {
        cell.owners.startStored(cell.h(1));
        cell.run(BOOT_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the VM runs as " + cell.live());
    }

    static void mustHave(RecoveryStage cell, int host, Optional<VmSpec> spec) {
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
        VmIntent.Wish wish = InventoryAttacks.wish(cell, VmIntent.Goal.START, 2);
        var coordinator = cell.recovery.startCoordinator();
        mustEnd(cell, coordinator.ask(VM, wish), "catalog-behind");
        boot(cell, 1);
        mustEnd(cell, coordinator.ask(VM, wish), "");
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

    private static void spareRewritten(RecoveryStage cell) {
        VmSpec old = cell.live().orElseThrow();
        cell.owners.copyDefinition(cell.h(1), cell.h(2), VM);
        cell.run(2 * START_MS);
        powerDown(cell, 2);
        Optional<VmSpec> latest = cell.copyDisk(VM);
        cell.run(2 * START_MS);
        cell.owners.rewrite(cell.h(2), old);
        cell.coordinator.kill();
        cell.h(1).vms.crash(VM);
        boot(cell, 2);
        cell.recovery.startCoordinator();
        cell.mustRunAs(latest, BOOT_MS);
    }

    private static void definedAgain(RecoveryStage cell) {
        VmSpec base = cell.live().orElseThrow();
        cell.owners.snapshot(cell.h(1), VM);
        cell.run(2 * START_MS);
        stop(cell);
        cell.owners.undefine(VM);
        cell.run(2 * START_MS);
        VmSpec anew = cell.owners.rewrite(cell.h(2), base);
        cell.run(2 * START_MS);
        mustHave(cell, 2, Optional.of(anew));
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
