package io.quorumfence.sim.script;

import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Reaction;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import io.quorumfence.sim.world.SimGuestDisks;
import io.quorumfence.sim.world.SimGuestDisks.Quirk;
import io.quorumfence.sim.world.SimOperators;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A VM's disk fails on h1, whose quorum storage works: when the VM is resumed, stopped, or left alone. */
final class DiskAttacks {
    static final Duration LOST = Duration.ofSeconds(15);

    private DiskAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("disk-lost", "a disk fails on one host", () -> moves(Path.FAILS)),
                new Attack("disk-frozen", "DRBD loses its quorum there and holds the writes", () -> moves(Path.FROZEN)),
                new Attack("disk-flush-hangs", "the stopped VM's cache is not flushed yet", DiskAttacks::flushHangs),
                new Attack("disk-full", "the storage is full, and later has space", DiskAttacks::full),
                new Attack("disk-mended", "a guest pauses on an error, and its disk comes back", DiskAttacks::mended),
                new Attack("disk-owner-mended", "its owner has paused the guest meanwhile", DiskAttacks::ownerMended),
                new Attack("disk-cut-off", "a paused guest's host has lost its lease", DiskAttacks::cutOff),
                new Attack("disk-owned-elsewhere", "another host has a permit for a paused guest", DiskAttacks::owned),
                new Attack("disk-last-back", "the storage returns, to one host last", DiskAttacks::lastBack),
                new Attack("disk-flaps", "a disk fails again and again, never for long", DiskAttacks::flaps),
                new Attack("disk-peer-flaps", "so does the only other host's path", DiskAttacks::peerFlaps),
                new Attack("disk-unwatched", "a disk works while the agent is paused", DiskAttacks::unwatched),
                new Attack("disk-late-hang", "errors turn into a hang just before the stop", DiskAttacks::lateHang),
                new Attack("disk-old-request", "the request to stop reaches the core late", DiskAttacks::oldRequest),
                new Attack("disk-shadow", "a disk fails in shadow mode", DiskAttacks::shadow),
                kept(
                        "disk-hangs",
                        "it only hangs",
                        "old writes",
                        stage -> disks(stage, 1).set(Path.HANGS)),
                kept("disk-second-hangs", "another disk hangs", "old writes", quirk(1, Quirk.SECOND_DISK_HANGS)),
                kept("disk-copying", "a block job runs", "block job", quirk(1, Quirk.COPYING)),
                kept("disk-other-file", "the peer has another file", "no other host", quirk(2, Quirk.OTHER_FILES)),
                kept("disk-no-memory", "the peer has no memory", "no other host", quirk(2, Quirk.NO_MEMORY)),
                kept("disk-peer-unfit", "the peer has no quorum storage", "no other host", s -> s.hangStorages(2, 1)),
                kept("disk-peer-hangs", "the peer's path begins to hang", "no other host", DiskAttacks::peerHangs),
                kept("disk-owner-paused", "its owner has paused it", "paused", DiskAttacks::ownerPauses),
                kept("disk-name-fails", "only opening it fails", "no error", DiskAttacks::nameFails),
                kept("disk-full-then-lost", "it paused for lack of space", "lack of space", DiskAttacks::fullThenLost),
                kept("disk-no-libvirt", "libvirt hangs", "libvirt", DiskAttacks::libvirtHangs),
                kept("disk-peer-dies", "the peer dies just before", "no other host", DiskAttacks::peerDies),
                kept("disk-error-over", "the guest's error is over", "no error", DiskAttacks::errorIsOver),
                kept("disk-policy", "nothing would restart it", "has accepted", DiskAttacks::forbid),
                kept("disk-ignored", "its class is ignore", "class is ignore", DiskAttacks::ignore),
                kept("disk-disarmed", "self-fencing is off", "self-fencing is off", DiskAttacks::disarm));
    }

    private static List<CellConfig> configs() {
        return Schedule.configs(2, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, 2, false);
    }

    private static Stage stage() {
        return stage(configs());
    }

    private static Stage stage(List<CellConfig> configs) {
        Stage stage = new Stage(configs, 42);
        stage.cell.disks.resetsHosts = false;
        stage.cell.disks.turnOn(Optional.of(LOST));
        return stage.vmOn(1);
    }

    static SimGuestDisks disks(Stage stage, int host) {
        return stage.cell.disks.of(stage.h(host));
    }

    static boolean alerts(Stage stage, String code, String text) {
        return disks(stage, 1).alerts().stream()
                .anyMatch(alert -> alert.code().is(code) && alert.text().contains(text));
    }

    private static String stays(Stage stage) {
        stage.must(stage.vmRunsOn(1), "STOP", "the VM was stopped");
        return stage.verdict();
    }

    /** The disk fails, something else is the case too, and the VM stays with an alert that says why. */
    private static Attack kept(String name, String what, String why, Consumer<Stage> also) {
        return new Attack(name, "a disk fails, but " + what, () -> {
            Stage stage = stage();
            disks(stage, 1).set(Path.FAILS);
            also.accept(stage);
            stage.run(40_000);
            stage.must(stage.vmRunsOn(1), "STOP", "the VM was stopped");
            stage.must(alerts(stage, "vms-without-storage", why), "LOST", "no alert says why the VM stays");
            return stage.verdict();
        });
    }

    private static Consumer<Stage> quirk(int host, Quirk quirk) {
        return stage -> disks(stage, host).quirks.add(quirk);
    }

    private static void peerHangs(Stage stage) {
        stage.run(7_000);
        disks(stage, 2).set(Path.HANGS);
    }

    private static void ownerPauses(Stage stage) {
        stage.run(2_000);
        disks(stage, 1).quirks.add(Quirk.PAUSED_BY_OWNER);
    }

    private static void nameFails(Stage stage) {
        disks(stage, 1).set(Path.WELL);
        disks(stage, 1).quirks.add(Quirk.NAME_FAILS);
    }

    private static void fullThenLost(Stage stage) {
        disks(stage, 1).set(Path.FULL);
        disks(stage, 1).quirks.add(Quirk.NAME_FAILS);
    }

    private static void libvirtHangs(Stage stage) {
        stage.h(1).vms.libvirtHangs = true;
    }

    private static void peerDies(Stage stage) {
        stage.run(15_000);
        stage.powerOff(2);
    }

    private static void errorIsOver(Stage stage) {
        stage.run(2_000);
        disks(stage, 1).set(Path.WELL);
        stage.run(5_000);
        disks(stage, 1).quirks.add(Quirk.NAME_FAILS);
    }

    private static void forbid(Stage stage) {
        stage.cell.disks.cloudAccepts = false;
    }

    private static void ignore(Stage stage) {
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.IGNORE);
    }

    private static void disarm(Stage stage) {
        new SimOperators(stage.cell).react(stage.h(1), false);
    }

    private static String moves(Path fault) {
        Stage stage = stage();
        disks(stage, 1).set(fault);
        stage.must(stage.await(10_000, () -> alerts(stage, "vm-disk-failed", "vda")), "LOST", "no alert in 10 s");
        stage.must(stage.await(30_000, () -> !stage.vmRunsOn(1)), "LOST", "the VM was not stopped");
        stage.must(stage.await(5_000, () -> StorageAttacks.isAbsent(stage)), "LOST", "h1 does not call it absent");
        stage.must(stage.leaseLives(1) && !stage.isClaimed(1), "I5", "h1 lost its lease");
        disks(stage, 1).set(Path.WELL);
        stage.must(stage.await(15_000, () -> disks(stage, 1).alerts().isEmpty()), "LOST", "the alert does not end");
        return stage.verdict();
    }

    /** Until its disks are flushed, the fence helper's note lists a VM like one that hangs in its exit. */
    private static String flushHangs() {
        Stage stage = stage();
        stage.h(1).vms.stuckOnKill = true;
        disks(stage, 1).set(Path.FAILS);
        stage.must(stage.await(40_000, () -> stage.cell.disks.stops() > 0), "LOST", "the VM was not stopped");
        stage.must(!stage.await(5_000, () -> StorageAttacks.isAbsent(stage)), "I1", "h1 calls it absent too early");
        stage.h(1).vms.release();
        stage.must(stage.await(5_000, () -> StorageAttacks.isAbsent(stage)), "LOST", "h1 does not call it absent");
        return stage.verdict();
    }

    private static String full() {
        Stage stage = stage();
        disks(stage, 1).set(Path.FULL);
        stage.run(3_000);
        stage.must(!stage.await(60_000, () -> !alerts(stage, "vm-disk-full", "vda")), "LOST", "the alert flaps");
        stage.must(disks(stage, 1).resumes <= 10, "RESUME", "the guest is resumed without a pause");
        return resumes(stage);
    }

    private static String mended() {
        Stage stage = stage();
        disks(stage, 1).quirks.add(Quirk.PAUSES_ON_ERROR);
        disks(stage, 1).set(Path.FAILS);
        stage.run(4_000);
        stage.restartAgent(1, 500);
        stage.run(8_000);
        stage.must(disks(stage, 1).resumes == 0, "RESUME", "the guest is resumed while its disk fails");
        return resumes(stage);
    }

    private static String ownerMended() {
        Stage stage = stage();
        disks(stage, 1).set(Path.FAILS);
        ownerPauses(stage);
        stage.run(3_000);
        disks(stage, 1).set(Path.WELL);
        stage.run(20_000);
        return stays(stage);
    }

    private static String staysPaused(Stage stage) {
        disks(stage, 1).quirks.add(Quirk.PAUSES_ON_ERROR);
        disks(stage, 1).set(Path.FAILS);
        stage.run(10_000);
        disks(stage, 1).set(Path.WELL);
        stage.run(10_000);
        stage.must(disks(stage, 1).resumes == 0, "RESUME", "a guest is resumed that may run elsewhere");
        return stays(stage);
    }

    private static String cutOff() {
        Stage stage = stage(Schedule.configs(2, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.LOG_ONLY, 2, false));
        stage.isolate(1, 1);
        return staysPaused(stage);
    }

    /** Somebody has started the VM on h1 without a permit. */
    private static String owned() {
        Stage stage = new Stage(configs(), 42);
        stage.cell.disks.turnOn(Optional.of(LOST));
        Optional<Permit> permit = ReportAttacks.grant(stage, 1, 2);
        stage.must(permit.filter(given -> ReportAttacks.redeem(stage, 2, given)).isPresent(), "SCRIPT", "no permit");
        return staysPaused(stage.vmOn(1));
    }

    private static String resumes(Stage stage) {
        disks(stage, 1).set(Path.WELL);
        boolean runs = stage.await(12_000, () -> disks(stage, 1).pauseOf(Stage.VM) == RunningVm.Pause.NONE);
        stage.must(runs, "RESUME", "the guest stays paused");
        stage.must(stage.await(20_000, () -> disks(stage, 1).alerts().isEmpty()), "LOST", "the alert does not end");
        return stays(stage);
    }

    private static String lastBack() {
        Stage stage = stage();
        disks(stage, 1).set(Path.FAILS);
        disks(stage, 2).set(Path.FAILS);
        stage.run(60_000);
        disks(stage, 2).set(Path.WELL);
        stage.run(12_000);
        disks(stage, 1).set(Path.WELL);
        stage.run(20_000);
        return stays(stage);
    }

    private static String flaps() {
        return flapping(1, Path.FAILS, Path.WELL);
    }

    private static String peerFlaps() {
        return flapping(2, Path.WELL, Path.FAILS);
    }

    private static String flapping(int host, Path mostly, Path between) {
        Stage stage = stage();
        disks(stage, 1).set(Path.FAILS);
        for (int i = 0; i < 5; i++) {
            disks(stage, host).set(mostly);
            stage.run(10_000);
            disks(stage, host).set(between);
            stage.run(5_000);
        }
        return stays(stage);
    }

    private static String unwatched() {
        Stage stage = stage(Schedule.configs(2, 1, 1, Profile.PATIENT.deadlines(), SelfFenceAction.STOP_VMS, 2, false));
        disks(stage, 1).set(Path.FAILS);
        stage.run(14_000);
        stage.h(1).agent.pause(6_500 * SimCell.MILLI, 0);
        disks(stage, 1).set(Path.WELL);
        stage.run(6_000);
        disks(stage, 1).set(Path.FAILS);
        stage.run(10_000);
        return stays(stage);
    }

    private static String lateHang() {
        Stage stage = stage();
        disks(stage, 1).set(Path.FAILS);
        stage.run(15_000);
        disks(stage, 1).set(Path.HANGS);
        stage.run(20_000);
        disks(stage, 1).set(Path.WELL);
        stage.run(5_000);
        return stays(stage);
    }

    private static String oldRequest() {
        Stage stage = stage();
        long judgedNs = stage.h(1).nowNs();
        stage.run(3_000);
        stage.h(1).agent.offer(new LocalObservation.DiskLost(Stage.VM, "", stage.h(2).id, judgedNs));
        stage.run(3_000);
        return stays(stage);
    }

    private static String shadow() {
        Stage stage = stage(configs().stream()
                .map(config -> config.reacting(new Reaction(true, true, Duration.ZERO)))
                .toList());
        disks(stage, 1).set(Path.FROZEN);
        stage.run(40_000);
        stage.must(alerts(stage, "vms-without-storage", "shadow"), "LOST", "no alert says why the VM stays");
        stage.must(alerts(stage, "vm-disk-failed", "DRBD"), "STOP", "DRBD was made to fail its requests");
        disks(stage, 1).set(Path.FULL);
        stage.run(10_000);
        return stays(stage);
    }
}
