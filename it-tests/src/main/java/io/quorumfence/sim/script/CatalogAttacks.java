package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.VmSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Recovery when the hosts' copies of the catalog differ. */
final class CatalogAttacks {
    private static final long RETURN_MS = 15_000;

    private CatalogAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("recovery-behind", "only a dead host's beats tell of a block copy", CatalogAttacks::behind),
                attack("recovery-behind-unnamed", "a beat has no room for all changes", CatalogAttacks::unnamed),
                attack("recovery-behind-coordinator", "only the coordinator has a change", CatalogAttacks::coordinator),
                attack("recovery-behind-edit", "a host dies with an edit of a VM that is down", CatalogAttacks::edit),
                attack("recovery-behind-destination", "the destination lacks a change", CatalogAttacks::destination),
                attack("recovery-after-unheard-crash", "a cut-off host dies after its VM", CatalogAttacks::crash),
                attack("recovery-orders-by-record", "an isolated host counts more runs", CatalogAttacks::moreRuns),
                attack("recovery-undefine-during-start", "news comes after the order", CatalogAttacks::lateUndefine),
                attack("recovery-mark-during-start", "a beat's mark comes after the order", CatalogAttacks::lateMark),
                attack("recovery-after-reinstall", "a host returns without a catalog", CatalogAttacks::reinstall));
    }

    private static void behind(RecoveryStage cell) {
        cell.stage.cell.cutAll(cell.h(1), 1);
        Optional<VmSpec> copied = cell.copyDisk(VM);
        cell.run(4_000);
        cell.loseFirstHost();
        cell.mustShow("held catalog-behind");
        cell.stage.cell.cutAll(cell.h(1), -1);
        cell.h(1).powerOn();
        cell.mustRunAs(copied, RETURN_MS);
    }

    private static void unnamed(RecoveryStage cell) {
        List<VmId> more =
                IntStream.range(10, 26).mapToObj(number -> vmOf(number)).toList();
        cell.stage.cell.gated = false;
        more.forEach(cell.h(1)::adopt);
        cell.run(2_000);
        cell.stage.cell.cutAll(cell.h(1), 1);
        cell.copyDisk(VM);
        cell.run(100);
        more.forEach(cell::copyDisk);
        cell.run(4_000);
        cell.loseFirstHost();
        cell.mustShow("held catalog-behind");
        cell.mustHaveStarted(0, START_MS);
    }

    private static void coordinator(RecoveryStage cell) {
        cell.stage.part(1, 2, 1);
        cell.stage.part(1, 3, 1);
        cell.copyDisk(VM);
        cell.run(2_000);
        cell.loseFirstHost();
        cell.mustShow("held catalog-behind");
    }

    private static void edit(RecoveryStage cell) {
        cell.coordinator.kill();
        cell.loseFirstHost();
        cell.stage.part(2, 3, 1);
        cell.owners.edit(cell.h(2), VM);
        Optional<VmSpec> edited = cell.domains(2).stored(VM);
        cell.run(4_000);
        cell.stage.powerOff(2);
        cell.stage.part(2, 3, -1);
        cell.h(1).powerOn();
        cell.recovery.startCoordinator();
        cell.mustHaveStarted(1, 60_000); // only the VM of h2
        cell.mustShow("held catalog-behind");
        cell.h(2).powerOn();
        cell.mustRunAs(edited, RETURN_MS);
    }

    private static void destination(RecoveryStage cell) {
        cell.recovery.stallFeeds(cell.h(3), true);
        cell.stage.hangStorages(1, 1);
        Optional<VmSpec> copied = cell.copyDisk(VM);
        cell.run(500);
        cell.h(2).vms.isQemuBroken = true;
        cell.loseFirstHost();
        cell.run(RETURN_MS);
        cell.stage.must(!cell.runs(VM), "DEFINITION", "the VM runs as " + cell.live());
        cell.recovery.stallFeeds(cell.h(3), false);
        cell.mustRunAs(copied, RETURN_MS);
    }

    private static void crash(RecoveryStage cell) {
        Optional<VmSpec> before = cell.live();
        cell.stage.cell.cutAll(cell.h(1), 1);
        cell.h(1).vms.crash(VM);
        cell.run(3_000);
        cell.loseFirstHost();
        cell.mustRunAs(before, START_MS);
    }

    private static void moreRuns(RecoveryStage cell) {
        cell.stage.isolate(1, 1);
        cell.run(1_100); // the beat that hangs has no marks, in case it lands after all
        cell.stage.cell.gated = false;
        for (int again = 0; again < 4; again++) {
            cell.h(1).vms.crash(VM);
            cell.h(1).adopt(VM);
            cell.run(200);
        }
        cell.failOver();
        cell.home().vms.stop(VM);
        cell.stage.isolate(1, -1);
        cell.h(1).powerOn();
        cell.mustHaveStarted(1, RETURN_MS);
    }

    private static void lateUndefine(RecoveryStage cell) {
        orderSlowStart(cell);
        cell.owners.undefine(VM);
        cell.mustHaveStarted(0, 7_000);
    }

    private static void lateMark(RecoveryStage cell) {
        orderSlowStart(cell);
        cell.stage.cell.cutAll(cell.h(1), 1);
        cell.owners.edit(cell.h(1), VM);
        cell.mustHaveStarted(0, 7_000);
    }

    private static void orderSlowStart(RecoveryStage cell) {
        cell.recovery.redeemPauseNs = 5_000 * SimCell.MILLI;
        cell.crashOnDrainedHost();
        cell.mustShow("starting");
        cell.run(200);
    }

    private static void reinstall(RecoveryStage cell) {
        cell.failOver();
        cell.home().vms.stop(VM);
        cell.recovery.reinstall(cell.h(1));
        cell.h(1).powerOn();
        cell.mustHaveStarted(1, 8_000);
        DefaultCell.start(cell.stage, 1, VM);
        cell.within(START_MS, () -> cell.runs(VM), "the VM does not start by hand");
        Optional<VmSpec> copied = cell.copyDisk(VM);
        cell.run(2_000);
        cell.crashOnDrainedHost();
        cell.mustRunAs(copied, 2 * START_MS);
    }
}
