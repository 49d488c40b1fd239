package io.quorumfence.sim.script;

import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.SimCeph;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Ceph's blocklist as the proof (rule 28), in an installed cell whose VM disks are on Ceph. h1 fails. */
final class BlocklistProofAttacks {
    private static final VmId VM = DefaultCell.vmOf(1);
    private static final VmId SECOND = new VmId(new UUID(9, 1));

    /** The lease, and two seconds for the entry, the proof and the start. */
    private static final long EARLY_MS = 12_000;

    private BlocklistProofAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("loss", "its VM moves when its lease has ended", BlocklistProofAttacks::powerLoss),
                attack(
                        "dead-bmc",
                        "its BMC dies with it, and no off delays the proof",
                        BlocklistProofAttacks::deadBmc,
                        With.BMC),
                attack(
                        "live-bmc",
                        "it is cut off, and its BMC gives the stronger proof",
                        BlocklistProofAttacks::liveBmc,
                        With.BMC),
                attack(
                        "zombie",
                        "its VM cannot be killed, and starts elsewhere before the reset",
                        BlocklistProofAttacks::zombie),
                attack("denied", "the monitors refuse the entry", BlocklistProofAttacks::denied),
                attack("attached", "its VM gets another disk after the last beat", BlocklistProofAttacks::attached),
                attack("started", "it takes a VM after the last beat", BlocklistProofAttacks::started),
                attack("hold", "it is cut off for 40 s on hold", BlocklistProofAttacks::onHold),
                attack("frozen", "it is cut off and freezes its VMs", BlocklistProofAttacks::frozen, With.FREEZE),
                attack("outage", "it is cut off for 8 s", cell -> outage(cell, 8_000)),
                waits(
                        "other-disk",
                        "its VM has a disk outside Ceph",
                        cell -> ceph(cell).disks.attachOther(cell.h(1), VM)),
                waits("ignored", "it runs a VM of class ignore", BlocklistProofAttacks::ignoreSecond),
                waits(
                        "stand-in",
                        "its agent has been away",
                        cell -> cell.h(1).agent.stop()),
                waits("address", "it reaches Ceph from an address that is not listed", BlocklistProofAttacks::unlist),
                waits("older-peer", "h3 has an agent that checks no start", BlocklistProofAttacks::downgradePeer),
                new Attack(
                        "ceph-early-claim",
                        "ssh.early lets the claim run ahead of the lease",
                        BlocklistProofAttacks::earlyClaim),
                attack(
                        "osds",
                        "its BMC reports off during a stall; h2 is only cut off",
                        BlocklistProofAttacks::osds,
                        With.BMC));
    }

    private static SimCeph ceph(InstalledCell cell) {
        return cell.stage.cell.ceph;
    }

    private static Attack attack(String name, String what, Consumer<InstalledCell> script, With... options) {
        Consumer<InstalledCell> onCeph = cell -> {
            ceph(cell).marksOsds = true;
            ceph(cell).turnOnWithDisks();
            cell.run(4_000);
            script.accept(cell);
        };
        return InstalledCell.attack("ceph-" + name, what, 3, onCeph, options);
    }

    /** After this change, only the watchdog deadline proves a power loss. */
    private static Attack waits(String name, String what, Consumer<InstalledCell> change) {
        return attack(name, what, cell -> {
            change.accept(cell);
            cell.run(12_000);
            cell.stage.powerOff(1);
            mustWaitForDeadline(cell);
        });
    }

    private static void mustWaitForDeadline(InstalledCell cell) {
        cell.run(18_000);
        cell.stage.must(ceph(cell).added == 0, "BLOCKLIST", "h1 is blocklisted before its watchdog deadline");
        DefaultCell.mustBeProven(cell.stage, 1, 8_000);
    }

    private static void powerLoss(InstalledCell cell) {
        cell.stage.powerOff(1);
        cell.mustMove(1, EARLY_MS);
        cell.h(1).powerOn();
        boolean isBack = cell.stage.await(
                40_000, () -> cell.stage.leaseLives(1) && !ceph(cell).lists(cell.h(1)));
        cell.stage.must(isBack, "I7", "h1 does not return");
    }

    private static void deadBmc(InstalledCell cell) {
        cell.stage.cell.power.unroutable.add(cell.h(1).id);
        cell.stage.powerOff(1);
        cell.mustMove(1, EARLY_MS);
    }

    private static void liveBmc(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        DefaultCell.mustBeProven(cell.stage, 1, 25_000);
        cell.stage.must(cell.stage.isGone(1), "I7", "h1 is not proven off");
    }

    private static void cutOffUnkillable(InstalledCell cell) {
        cell.h(1).vms.stuckOnKill = true;
        cell.stage.isolate(1, 1);
    }

    private static void zombie(InstalledCell cell) {
        cutOffUnkillable(cell);
        cell.mustMove(1, EARLY_MS);
        cell.stage.must(cell.h(1).vms.isRunning(VM), "SCRIPT", "the old VM has ended first");
        cell.run(20_000);
    }

    private static void denied(InstalledCell cell) {
        ceph(cell).monitors = SimCeph.Monitors.DENY;
        cutOffUnkillable(cell);
        mustWaitForDeadline(cell);
    }

    private static void attached(InstalledCell cell) {
        cutOffUnkillable(cell);
        cell.run(2_000);
        ceph(cell).disks.attachOther(cell.h(1), VM);
        cell.run(19_000);
        cell.stage.must(failures(cell, VmFailure.Kind.REFUSED) > 0, "SCRIPT", "no hook has refused the VM");
        cell.stage.must(failures(cell, VmFailure.Kind.START) == 0, "I7", "a refusal has used up a try");
        cell.mustMove(1, 15_000);
        cell.stage.must(ceph(cell).proofs == 1, "SCRIPT", "the blocklist was not the proof");
    }

    private static int failures(InstalledCell cell, VmFailure.Kind kind) {
        return IntStream.of(2, 3)
                .map(host -> cell.recovery.recovery.failures(cell.h(host), VM, kind))
                .sum();
    }

    private static void started(InstalledCell cell) {
        cell.stage.slow(1, 0);
        cell.stage.slow(1, 1);
        cell.stage.slow(1, 2);
        DefaultCell.start(cell.stage, 1, SECOND);
        cell.stage.await(5_000, () -> !cell.stage.record().openPermits(SECOND).isEmpty());
        cell.stage.powerOff(1);
        mustWaitForDeadline(cell);
    }

    private static void frozen(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        mustWaitForDeadline(cell);
    }

    private static void onHold(InstalledCell cell) {
        cell.hold(90_000);
        outage(cell, 40_000);
    }

    private static void outage(InstalledCell cell, long forMs) {
        cell.stage.isolate(1, 1);
        cell.run(forMs);
        cell.stage.isolate(1, -1);
        cell.mustKeepVms(20_000, 1);
        cell.stage.must(ceph(cell).added == 0, "BLOCKLIST", "h1 was blocklisted");
    }

    private static void ignoreSecond(InstalledCell cell) {
        cell.h(1).disks.declare(SECOND, DeclaredClass.IGNORE);
        DefaultCell.start(cell.stage, 1, SECOND);
        boolean isIgnored = cell.stage.await(
                20_000, () -> cell.stage.record().exemption(SECOND).isPresent());
        cell.stage.must(isIgnored, "SCRIPT", "the VM does not become ignored");
    }

    private static void unlist(InstalledCell cell) {
        ceph(cell).disks.unlisted.add(cell.h(1).id);
        cell.run(60_000);
    }

    private static void downgradePeer(InstalledCell cell) {
        ceph(cell).older.add(cell.h(3).id);
        cell.stage.restartAgent(3, 500);
    }

    private static String earlyClaim() {
        Stage stage = HookAttacks.enforcing(false);
        stage.cell.ceph.turnOnWithDisks();
        stage.vmOn(1).isolate(1, 1);
        DefaultCell.mustBeProven(stage, 1, 8_000);
        return stage.verdict();
    }

    private static void osds(InstalledCell cell) {
        cell.hold(60_000);
        IntStream.rangeClosed(1, 3).forEach(host -> cell.stage.hangStorages(host, 1));
        cell.stage.powerOff(1);
        cell.stage.must(cell.stage.await(4_000, () -> !ceph(cell).osdsDown.isEmpty()), "I7", "no OSD is marked down");
        cell.stage.cell.cutAll(cell.h(2), 1);
        cell.run(15_000);
        cell.stage.must(
                ceph(cell).osdsDown.equals(Set.of(cell.h(1).id)), "BLOCKLIST", "a living host's OSDs are marked down");
    }
}
