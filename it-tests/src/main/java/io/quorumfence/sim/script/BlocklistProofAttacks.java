package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Profile;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.sim.schedule.GuideSettings;
import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCeph;
import io.quorumfence.sim.world.SimKeeper;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Ceph's blocklist as the proof (rule 28), in an installed cell whose VM disks are on Ceph. h1 fails. */
final class BlocklistProofAttacks {
    private static final VmId VM = DefaultCell.vmOf(1);
    private static final VmId SECOND = new VmId(new UUID(9, 1));

    /** The ordinary reset, and two seconds for the proof and the start. */
    private static final long EARLY_MS = 15_000;

    private BlocklistProofAttacks() {}

    static List<Attack> all() {
        return Stream.concat(ofConditions().stream(), ofWatchdogs().stream()).toList();
    }

    private static List<Attack> ofWatchdogs() {
        Deadlines normal = Profile.NORMAL.deadlines();
        Deadlines patient = Profile.PATIENT.deadlines();
        return List.of(
                twice("", "with the defaults", normal, normal, keeper -> {}),
                twice("-itco", "its watchdog counts twice", normal, normal, SimKeeper::countTwice),
                twice("-short-itco", "the same, from 3 s", watchdog(3), normal, SimKeeper::countTwice),
                twice("-old-keeper", "its keeper feeds until the expiry", normal, normal, SimKeeper::ignoreLead),
                twice("-patient", "with the profile patient", patient, patient, keeper -> {}),
                twice("-patient-alone", "only h1 has that profile", patient, normal, keeper -> {}),
                twice("-long", "all watchdogs take 30 s", watchdog(30), watchdog(30), keeper -> {}),
                twice("-long-alone", "only its watchdog takes 30 s", watchdog(30), normal, keeper -> {}),
                twice("-long-peers", "only the peers' watchdogs take 30 s", normal, watchdog(30), keeper -> {}));
    }

    private static List<Attack> ofConditions() {
        return List.of(
                attack("loss", "its VM moves when its reset is due", BlocklistProofAttacks::powerLoss),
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
                        "its VM cannot be killed, and starts elsewhere before a late reset",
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
                waits(
                        "unchecking-peer",
                        "h3 has an agent that checks no start",
                        BlocklistProofAttacks::switchOffAtPeer),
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

    /** The keeper is killed just before the reset, so Linux feeds once more. */
    private static void resetLate(InstalledCell cell) {
        cell.stage.cell.time.after(11_500 * SimCell.MILLI, cell.h(1).keeper::die);
    }

    private static Deadlines watchdog(int seconds) {
        Deadlines d = Profile.NORMAL.deadlines();
        return new Deadlines(d.beat(), d.suspect(), d.self(), d.act(), Duration.ofSeconds(seconds), d.margin());
    }

    private static Attack twice(String name, String what, Deadlines own, Deadlines peers, Consumer<SimKeeper> keeper) {
        return new Attack("ceph-twice" + name, "it is cut off, and its agent hangs; " + what, () -> {
            List<CellConfig> guide = GuideSettings.configs(3, false, false);
            InstalledCell cell = new InstalledCell(IntStream.range(0, 3)
                    .mapToObj(i -> ConfigChange.with(guide.get(i), i == 0 ? own : peers, SelfFenceAction.STOP_VMS))
                    .toList());
            keeper.accept(cell.h(1).keeper);
            ceph(cell).turnOnWithDisks();
            cell.run(10_000);
            cell.stage.isolate(1, 1);
            cell.h(1).sshOpen = false;
            cell.h(1).agent.hangOnDisk(Long.MAX_VALUE / 4);
            mustMoveAtTheReset(cell, own);
            return cell.stage.verdict();
        });
    }

    private static void mustMoveAtTheReset(InstalledCell cell, Deadlines own) {
        Stage stage = cell.stage;
        boolean isListed =
                stage.await(own.self().toMillis() + 1_000, () -> ceph(cell).lists(cell.h(1)));
        stage.must(isListed, "I7", "h1 is not blocklisted when its lease has ended");
        stage.await(60_000, () -> cell.h(1).resetting || stage.isProven(1));
        stage.must(cell.h(1).resetting, "PROOF", "h1 is proven before its watchdog fires");
        stage.must(cell.h(1).vms.isRunning(VM) || !cell.h(1).up, "SCRIPT", "h1 has stopped its VM itself");
        cell.mustMove(1, 3_000);
        stage.must(ceph(cell).proofs == 1, "I7", "the blocklist was not the proof");
    }

    private static void zombie(InstalledCell cell) {
        cutOffUnkillable(cell);
        resetLate(cell);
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
        resetLate(cell);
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

    private static void switchOffAtPeer(InstalledCell cell) {
        ceph(cell).withoutEarlyProof.add(cell.h(3).id);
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
