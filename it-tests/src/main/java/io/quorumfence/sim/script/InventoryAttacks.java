package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Stopped VMs, and operators who start and move them while hosts fail. */
final class InventoryAttacks {
    private static final VmId NEW = new VmId(new UUID(7, 7));
    private static final long REQUEST_MS = 60_000;
    private static final long BOOT_MS = 20_000;
    static final int ANY = 0;

    private InventoryAttacks() {}

    static List<Attack> all() {
        SimOwners.Setup auto = new SimOwners.Setup(true, false, true);
        return List.of(
                attack("stopped-vm-host-dead", "its edit starts elsewhere", InventoryAttacks::hostDead),
                attack("stopped-vm-host-erased", "it has never run", InventoryAttacks::hostErased),
                attack(
                        "stopped-vm-undefined",
                        "its old host returns with autostart",
                        3,
                        auto,
                        InventoryAttacks::undefined),
                attack("stopped-vm-differs", "two hosts define it differently", InventoryAttacks::differs),
                attack("stopped-vm-start-fails", "libvirt recovers afterwards", InventoryAttacks::startFails),
                attack("stopped-vm-destination-dies", "it holds the permit", InventoryAttacks::destinationDies),
                attack(
                        "stopped-vm-coordinator-dies",
                        "another one completes the start",
                        InventoryAttacks::coordinatorDies),
                attack("stopped-vm-move-breaks", "the destination dies", InventoryAttacks::moveBreaks),
                attack("stopped-vm-started-twice", "two coordinators name two hosts", InventoryAttacks::twice),
                attack("stopped-vm-start-unheard", "no peer has fetched the run", cell -> startUnheard(cell, false)),
                attack("stopped-vm-edit-and-start-unheard", "nor the edit before it", cell -> startUnheard(cell, true)),
                attack("stopped-vm-start-lost", "only the coordinator hears of the run", InventoryAttacks::startLost),
                attack("stopped-vm-ran-unheard", "only a heartbeat tells of it", InventoryAttacks::ranUnheard));
    }

    static void stop(RecoveryStage cell) {
        cell.home().vms.stop(VM);
        cell.run(3 * START_MS);
    }

    static VmIntent.Wish wish(RecoveryStage cell, VmIntent.Goal goal, int host) {
        return new VmIntent.Wish(goal, host == ANY ? null : cell.h(host).id, null, false);
    }

    static TrackedIntent start(RecoveryStage cell, VmId vm, int host) {
        return cell.coordinator.ask(vm, wish(cell, VmIntent.Goal.START, host));
    }

    /** @param code empty for a success */
    static void mustEnd(RecoveryStage cell, TrackedIntent request, String code) {
        cell.stage.await(REQUEST_MS + START_MS, () -> request.outcome().isPresent());
        cell.stage.must(
                request.outcome().filter(outcome -> outcome.code().equals(code)).isPresent(),
                "I7",
                "the request ends with " + request.outcome() + " after: " + request.progress());
    }

    private static void mustBeStoppedOn(RecoveryStage cell, VmId vm, String... hosts) {
        List<String> listed = cell.coordinator.planner().catalog().latestCopies(vm).stream()
                .map(copy -> copy.host().value())
                .sorted()
                .toList();
        cell.stage.must(listed.equals(List.of(hosts)), "DEFINITION", "the catalog has the VM on " + listed);
        cell.stage.must(!cell.runs(vm), "OWNER", "the stopped VM runs");
    }

    static void mustRun(RecoveryStage cell, int host, VmSpec spec) {
        Optional<VmSpec> live = cell.domains(host).running(spec.vm());
        cell.stage.must(live.equals(Optional.of(spec)), "DEFINITION", "h" + host + " runs " + live + ", not " + spec);
    }

    private static void hostDead(RecoveryStage cell) {
        stop(cell);
        cell.owners.edit(cell.h(1), VM);
        VmSpec edited = cell.domains(1).stored(VM).orElseThrow();
        cell.run(START_MS);
        cell.stage.powerOff(1);
        mustEnd(cell, start(cell, VM, 3), "");
        mustRun(cell, 3, edited);
    }

    /** The coordinator dies with the host, so the peers have only its beats. */
    private static void startUnheard(RecoveryStage cell, boolean isEdited) {
        stop(cell);
        cell.stage.part(1, 2, 1);
        cell.stage.part(1, 3, 1);
        if (isEdited) {
            cell.owners.edit(cell.h(1), VM);
        }
        mustEnd(cell, start(cell, VM, 1), "");
        cell.run(START_MS);
        cell.coordinator.kill();
        cell.stage.powerOff(1);
        mustEnd(
                cell,
                cell.recovery.startCoordinator().ask(VM, wish(cell, VmIntent.Goal.START, ANY)),
                isEdited ? "catalog-behind" : "");
    }

    /** The request has succeeded, so the VM must not pass for stopped. */
    private static void startLost(RecoveryStage cell) {
        stop(cell);
        cell.stage.part(1, 2, 1);
        cell.stage.part(1, 3, 1);
        mustEnd(cell, start(cell, VM, 1), "");
        cell.stage.powerOff(1);
        cell.run(REQUEST_MS);
        cell.mustShow("held catalog-behind");
    }

    private static void hostErased(RecoveryStage cell) {
        VmSpec spec = cell.owners.define(cell.h(1), NEW);
        cell.run(START_MS);
        cell.loseFirstHost();
        cell.recovery.reinstall(cell.h(1));
        cell.h(1).powerOn();
        cell.run(BOOT_MS);
        mustBeStoppedOn(cell, NEW, "h1");
        mustEnd(cell, start(cell, NEW, 1), "");
        mustRun(cell, 1, spec);
    }

    private static void undefined(RecoveryStage cell) {
        stop(cell);
        cell.loseFirstHost();
        mustEnd(cell, cell.coordinator.ask(VM, wish(cell, VmIntent.Goal.MOVE, 2)), "");
        mustBeStoppedOn(cell, VM, "h2");
        mustEnd(cell, start(cell, VM, ANY), "");
        stop(cell);
        cell.owners.undefine(VM);
        cell.run(START_MS);
        cell.h(1).powerOn();
        cell.run(BOOT_MS);
        mustBeStoppedOn(cell, VM);
        cell.stage.must(cell.domains(1).stored(VM).isEmpty(), "DEFINITION", "h1 keeps the old definition");
        mustEnd(cell, start(cell, VM, ANY), "not-started");
    }

    private static void differs(RecoveryStage cell) {
        cell.owners.define(cell.h(1), NEW);
        cell.run(START_MS);
        VmSpec second = cell.owners.define(cell.h(2), NEW);
        mustEnd(cell, start(cell, NEW, ANY), "definitions-differ");
        mustBeStoppedOn(cell, NEW, "h1", "h2");
        mustEnd(
                cell,
                cell.coordinator.ask(NEW, new VmIntent.Wish(VmIntent.Goal.START, cell.h(1).id, cell.h(2).id, false)),
                "");
        mustRun(cell, 1, second);
        cell.h(1).vms.stop(NEW);
        cell.run(2 * START_MS);
        mustBeStoppedOn(cell, NEW, "h1");
    }

    private static void startFails(RecoveryStage cell) {
        stop(cell);
        cell.h(2).vms.isQemuBroken = true;
        mustEnd(cell, start(cell, VM, 2), "not-started");
        cell.h(2).vms.isQemuBroken = false;
        cell.recovery.startCoordinator();
        cell.mustHaveStarted(cell.recovery.starts, BOOT_MS);
        mustBeStoppedOn(cell, VM, "h1");
    }

    /** Returns while the destination checks the disks. */
    private static TrackedIntent orderSlowStart(RecoveryStage cell) {
        stop(cell);
        cell.recovery.checkDelayNs = 10_000 * SimCell.MILLI;
        TrackedIntent request = start(cell, VM, ANY);
        cell.within(REQUEST_MS, () -> request.progress().contains(" has permit "), "the VM gets no permit");
        cell.run(START_MS);
        cell.recovery.checkDelayNs = 0;
        return request;
    }

    private static void destinationDies(RecoveryStage cell) {
        Optional<VmSpec> before = cell.live();
        TrackedIntent request = orderSlowStart(cell);
        cell.stage.powerOff(1);
        mustEnd(cell, request, "");
        cell.mustRunAs(before, START_MS);
    }

    private static void coordinatorDies(RecoveryStage cell) {
        orderSlowStart(cell);
        cell.coordinator.kill();
        SimPlanner next = cell.recovery.startCoordinator();
        cell.mustHaveStarted(1, BOOT_MS);
        mustEnd(cell, next.ask(VM, wish(cell, VmIntent.Goal.START, ANY)), "");
    }

    private static void moveBreaks(RecoveryStage cell) {
        Optional<VmSpec> before = cell.live();
        stop(cell);
        TrackedIntent move = cell.coordinator.ask(VM, wish(cell, VmIntent.Goal.MOVE, 2));
        cell.within(REQUEST_MS, () -> cell.domains(2).stored(VM).isPresent(), "h2 does not define the VM");
        cell.stage.powerOff(2);
        mustEnd(cell, move, "not-migrated");
        mustBeStoppedOn(cell, VM, "h1");
        cell.h(2).powerOn();
        cell.run(BOOT_MS);
        mustEnd(cell, start(cell, VM, 3), "");
        cell.mustRunAs(before, START_MS);
    }

    private static void twice(RecoveryStage cell) {
        SimPlanner other = cell.recovery.startCoordinator();
        stop(cell);
        TrackedIntent second = start(cell, VM, 2);
        TrackedIntent third = other.ask(VM, wish(cell, VmIntent.Goal.START, 3));
        cell.mustHaveStarted(1, BOOT_MS);
        boolean isOnSecond = cell.h(2).vms.isRunning(VM);
        mustEnd(cell, isOnSecond ? second : third, "");
        mustEnd(cell, isOnSecond ? third : second, "not-started");
    }

    private static void ranUnheard(RecoveryStage cell) {
        stop(cell);
        cell.coordinator.kill();
        cell.recovery.stallFeeds(cell.h(2), true);
        cell.recovery.stallFeeds(cell.h(3), true);
        cell.owners.startStored(cell.h(1));
        cell.run(START_MS);
        cell.copyDisk(VM);
        stop(cell);
        cell.loseFirstHost();
        mustEnd(cell, cell.recovery.startCoordinator().ask(VM, wish(cell, VmIntent.Goal.START, ANY)), "catalog-behind");
    }
}
