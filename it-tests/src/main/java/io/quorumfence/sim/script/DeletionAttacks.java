package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InventoryAttacks.mustEnd;
import static io.quorumfence.sim.script.InventoryAttacks.mustRun;
import static io.quorumfence.sim.script.InventoryAttacks.start;
import static io.quorumfence.sim.script.InventoryAttacks.stop;
import static io.quorumfence.sim.script.LineageAttacks.autostart;
import static io.quorumfence.sim.script.LineageAttacks.boot;
import static io.quorumfence.sim.script.LineageAttacks.mustStayOff;
import static io.quorumfence.sim.script.LineageAttacks.powerDown;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.sim.world.SimBackup;
import io.quorumfence.sim.world.SimBackup.OwnFiles;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Deleted VMs, which hosts forget while others are away or go back to a backup. */
final class DeletionAttacks {
    private static final long FORGET_MS = 35_000;

    private DeletionAttacks() {}

    static List<Attack> all() {
        return Stream.concat(
                        Stream.of(OwnFiles.values()).flatMap(DeletionAttacks::restores),
                        Stream.of(
                                attack("forgotten-entry-relayed", "by a host that was away", DeletionAttacks::relayed),
                                attack("forgotten-entry-kept", "nobody reads that host", DeletionAttacks::kept),
                                autostart("forgotten-boots-first", "no beat names it", DeletionAttacks::bootsFirst),
                                autostart("forgotten-restored", "with autostart", DeletionAttacks::forgottenRestored),
                                attack("forgotten-defined-again", "its host returns", DeletionAttacks::definedAgain),
                                attack("tombstone-defined-again", "the others forgot it", DeletionAttacks::revived),
                                attack("defined-while-cut-off", "the others forget", DeletionAttacks::cutOff)))
                .toList();
    }

    private static Stream<Attack> restores(OwnFiles own) {
        String files = "-files-" + own.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return Stream.of(
                autostart("deleted-restored" + files, "it can be defined again", cell -> restored(cell, own)),
                autostart("deleted-elsewhere" + files, "its old host is restored", cell -> elsewhere(cell, own)));
    }

    private static void delete(RecoveryStage cell) {
        stop(cell);
        cell.stage.must(cell.owners.undefine(VM), "OWNER", "the VM cannot be undefined");
        cell.run(2 * START_MS);
    }

    private static void forget(RecoveryStage cell, VmId vm, int... hosts) {
        IntStream.of(hosts).forEach(host -> cell.recovery.keepTombstones(cell.h(host), 0));
        cell.within(
                FORGET_MS,
                () -> IntStream.of(hosts).noneMatch(host -> catalog(cell, host).knows(vm)),
                "the deleted VM is not forgotten");
    }

    private static Catalog catalog(RecoveryStage cell, int host) {
        return cell.recovery.catalog(cell.h(host));
    }

    private static void mustBeGone(RecoveryStage cell) {
        mustStayOff(cell);
        boolean isListed = Stream.concat(
                        Stream.of(cell.coordinator.planner().catalog()),
                        IntStream.of(1, 2, 3).mapToObj(host -> catalog(cell, host)))
                .anyMatch(catalog -> catalog.living().contains(VM));
        cell.stage.must(!isListed, "OWNER", "a catalog has the deleted VM");
    }

    private static void mustStartAgain(RecoveryStage cell, VmSpec spec) {
        cell.run(2 * START_MS);
        mustEnd(cell, start(cell, spec.vm(), 3), "");
        mustRun(cell, 3, spec);
    }

    private static void restored(RecoveryStage cell, OwnFiles own) {
        SimBackup backup = cell.recovery.backUp(cell.h(1));
        VmSpec latest = cell.copyDisk(VM).orElseThrow();
        cell.run(START_MS);
        delete(cell);
        cell.loseFirstHost();
        backup.restore(own);
        boot(cell, 1);
        mustBeGone(cell);
        mustStartAgain(cell, cell.owners.rewrite(cell.h(1), latest));
    }

    private static void elsewhere(RecoveryStage cell, OwnFiles own) {
        SimBackup backup = cell.recovery.backUp(cell.h(1));
        cell.failOver();
        boot(cell, 1);
        delete(cell);
        powerDown(cell, 1);
        backup.restore(own);
        boot(cell, 1);
        mustBeGone(cell);
    }

    /** The catalog on h1 still says that the VM runs there. */
    private static void forgetWhileAway(RecoveryStage cell) {
        cell.failOver();
        delete(cell);
        forget(cell, VM, 2, 3);
        cell.within(FORGET_MS, () -> !cell.coordinator.planner().catalog().knows(VM), "the coordinator keeps the VM");
    }

    private static void relayed(RecoveryStage cell) {
        forgetWhileAway(cell);
        cell.recovery.stallFeeds(cell.h(1), true);
        boot(cell, 1);
        cell.stage.must(!catalog(cell, 2).living().contains(VM), "OWNER", "h2 has taken the deleted VM");
        cell.recovery.stallFeeds(cell.h(1), false);
        cell.run(START_MS);
        mustBeGone(cell);
    }

    private static void kept(RecoveryStage cell) {
        forgetWhileAway(cell);
        cell.coordinator.kill();
        cell.recovery.stallFeeds(cell.h(2), true);
        cell.recovery.stallFeeds(cell.h(3), true);
        boot(cell, 1);
        cell.recovery.startCoordinator();
        mustBeGone(cell);
    }

    private static void bootsFirst(RecoveryStage cell) {
        forgetWhileAway(cell);
        powerDown(cell, 2, 3);
        boot(cell, 1);
        mustStayOff(cell);
    }

    private static void forgottenRestored(RecoveryStage cell) {
        SimBackup backup = cell.recovery.backUp(cell.h(1));
        delete(cell);
        forget(cell, VM, 1, 2, 3);
        cell.loseFirstHost();
        backup.restore(OwnFiles.GO_BACK);
        boot(cell, 1);
        cell.recovery.keepTombstones(cell.h(1), 0);
        cell.run(FORGET_MS);
        mustBeGone(cell);
    }

    private static void definedAgain(RecoveryStage cell) {
        forgetWhileAway(cell);
        VmSpec spec = cell.owners.define(cell.h(2), VM);
        cell.run(2 * START_MS);
        boot(cell, 1);
        cell.stage.must(!cell.runs(VM), "OWNER", "the deleted VM runs as " + cell.live());
        cell.domains(1).undefine(VM);
        mustStartAgain(cell, spec);
    }

    private static void revived(RecoveryStage cell) {
        delete(cell);
        forget(cell, VM, 2, 3);
        mustStartAgain(cell, cell.owners.define(cell.h(1), VM));
    }

    private static void cutOff(RecoveryStage cell) {
        cell.recovery.stallFeeds(cell.h(2), true);
        cell.recovery.stallFeeds(cell.h(3), true);
        VmSpec spec = cell.owners.define(cell.h(1), new VmId(new UUID(7, 7)));
        cell.run(2 * START_MS);
        VmId other = DefaultCell.vmOf(2);
        cell.h(2).vms.stop(other);
        cell.run(3 * START_MS);
        cell.owners.undefine(other);
        forget(cell, other, 2);
        cell.run(START_MS);
        cell.recovery.stallFeeds(cell.h(2), false);
        cell.recovery.stallFeeds(cell.h(3), false);
        mustStartAgain(cell, spec);
    }
}
