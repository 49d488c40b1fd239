package io.quorumfence.sim.script;

import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDiskPaths;
import io.quorumfence.sim.world.SimGuestDisks;
import io.quorumfence.sim.world.SimOwners;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Recovery and the disk watch together. A dead disk looks sound to placement here, as a device's node does. */
final class LostStorageAttacks {
    private static final VmId VM = RecoveryStage.VM;

    private LostStorageAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("lun-lost", "a host loses its VM's disk", cell -> moves(cell, false)),
                attack("lun-and-quorum-lost", "and its quorum storages too", cell -> moves(cell, true)),
                attack(
                        "storageless-bystander",
                        "such a host could get a dead peer's VM",
                        LostStorageAttacks::bystander),
                new Attack("storageless-granted", "it has an ordinary permit of recovery", LostStorageAttacks::granted),
                attack(
                        "storageless-redeemed",
                        "it has a direct permit, and its start fails",
                        LostStorageAttacks::redeemed),
                attack(
                        "storageless-unaware",
                        "it never reads that its direct permit was decided",
                        LostStorageAttacks::unaware),
                new Attack("storageless-expiry", "it has a permit whose caller is gone", LostStorageAttacks::expiry),
                attack("locks-lost", "a guest's errors outlast the outage", cell -> restarts(cell, false)),
                attack("locks-lost-paused", "the same with a guest that pauses", cell -> restarts(cell, true)),
                attack("bad-sector", "a guest's errors began before the outage", LostStorageAttacks::badSector));
    }

    private static Attack attack(String name, String what, Consumer<RecoveryStage> script) {
        return RecoveryStage.attack(name, what, 4, SimOwners.Setup.PLAIN, cell -> {
            cell.stage.cell.disks.turnOn(Optional.of(DiskAttacks.LOST));
            script.accept(cell);
        });
    }

    private static boolean hasPermit(RecoveryStage cell, int host) {
        return cell.stage.record().openPermits(VM).stream()
                .anyMatch(permit -> !permit.isClaim() && permit.destination().equals(cell.h(host).id));
    }

    private static void mustAvoid(RecoveryStage cell, int host) {
        BooleanSupplier isChosen =
                () -> hasPermit(cell, host) || cell.recovery.status(VM).contains("destination-unfit");
        cell.within(30_000, () -> cell.runs(VM) || isChosen.getAsBoolean(), "the VM stays down");
        cell.stage.must(cell.runs(VM) && !hasPermit(cell, host), "I7", "the VM is sent to h" + host);
    }

    private static void moves(RecoveryStage cell, boolean withQuorum) {
        if (withQuorum) {
            cell.stage.hangStorages(1, 1);
        }
        DiskAttacks.disks(cell.stage, 1).set(SimDiskPaths.Path.FAILS);
        cell.within(30_000, () -> !cell.runs(VM), "the VM is not stopped");
        mustAvoid(cell, 1);
    }

    private static void bystander(RecoveryStage cell) {
        cell.stage.hangStorages(2, 1);
        cell.run(10_000);
        cell.stage.powerOff(1);
        mustAvoid(cell, 2);
    }

    /** h2 is the planner's first choice, and the first host that it would ask to end a permit. */
    private static void loseStoragesOfDestination(RecoveryStage cell, BooleanSupplier when) {
        cell.recovery.checkDelayNs = 500 * SimCell.MILLI;
        cell.loseFirstHost();
        cell.within(10_000, when, "h2 gets no permit");
        cell.stage.hangStorages(2, 1);
        // h2 may first try for 40 s to redeem the permit, because its storages could be merely slow.
        cell.within(60_000, () -> cell.runs(VM), "the VM stays down");
        cell.stage.hangStorages(2, -1);
        cell.run(10_000);
        cell.stage.must(cell.runs(VM) && !hasPermit(cell, 2), "I7", "h2 keeps its permit");
    }

    /** A host whose hook does not enforce takes no direct permit. */
    private static String granted() {
        RecoveryStage cell = new RecoveryStage(4, false, SimOwners.Setup.PLAIN);
        cell.stage.cell.disks.turnOn(Optional.of(DiskAttacks.LOST));
        loseStoragesOfDestination(cell, () -> hasPermit(cell, 2));
        return cell.stage.verdict();
    }

    private static void redeemed(RecoveryStage cell) {
        cell.h(2).vms.isQemuBroken = true;
        loseStoragesOfDestination(cell, () -> hasPermit(cell, 2));
    }

    private static void unaware(RecoveryStage cell) {
        IntStream.range(0, cell.stage.cell.storages().size()).forEach(storage -> cell.stage.slow(2, storage));
        loseStoragesOfDestination(
                cell,
                () -> cell.stage.cell.storages().stream()
                        .anyMatch(storage -> storage.ballot(cell.h(2).id).candidate().stream()
                                .flatMap(record -> record.openPermits(VM).stream())
                                .anyMatch(permit -> !permit.isClaim())));
    }

    private static String expiry() {
        Stage stage = DefaultCell.enforcing(3, Profile.FAST, SelfFenceAction.STOP_VMS);
        stage.cell.disks.turnOn(Optional.empty());
        stage.must(ReportAttacks.grant(stage, 1, 2).isPresent(), "SCRIPT", "no permit");
        stage.hangStorages(2, 1);
        stage.must(
                stage.await(75_000, () -> stage.record().openPermits(Stage.VM).isEmpty()),
                "I7",
                "the permit never expires");
        return stage.verdict();
    }

    private static void outage(RecoveryStage cell) {
        DiskAttacks.disks(cell.stage, 1).set(SimDiskPaths.Path.HANGS);
        cell.run(20_000);
        DiskAttacks.disks(cell.stage, 1).set(SimDiskPaths.Path.WELL);
    }

    private static void restarts(RecoveryStage cell, boolean pauses) {
        SimGuestDisks disks = DiskAttacks.disks(cell.stage, 1);
        if (pauses) {
            disks.quirks.add(SimGuestDisks.Quirk.PAUSES_ON_ERROR);
        }
        outage(cell);
        disks.breakHandles();
        cell.within(60_000, () -> cell.recovery.starts == 1 && cell.runs(VM), "the VM is not restarted");
        if (!pauses) {
            cell.stage.cell.disks.of(cell.home()).breakHandles();
            cell.mustHaveStarted(1, 40_000);
        }
    }

    private static void badSector(RecoveryStage cell) {
        DiskAttacks.disks(cell.stage, 1).quirks.add(SimGuestDisks.Quirk.BAD_SECTOR);
        cell.run(20_000);
        outage(cell);
        cell.mustHaveStarted(0, 40_000);
        cell.stage.must(
                DiskAttacks.alerts(cell.stage, "vm-disk-failed", "restart the VM"), "LOST", "no alert has advice");
    }
}
