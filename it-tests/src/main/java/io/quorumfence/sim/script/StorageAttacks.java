package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageCare;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.ReplyCommand.Absence;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDisks;
import io.quorumfence.sim.world.SimStorage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A host that is well seen loses one storage: which VMs end, when, and when others may have them (decision 0130). */
final class StorageAttacks {
    private static final VmId OTHER = new VmId(new UUID(7, 10));
    private static final Duration LOST = Duration.ofSeconds(8);

    private StorageAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("LOSTONE", "one host of three loses a storage", StorageAttacks::one),
                new Attack("LOSTAGAIN", "a VM that was ended for it is to start there again", StorageAttacks::again),
                new Attack("LOSTALL", "every host loses the storage", StorageAttacks::everybody),
                new Attack("LOSTMAINT", "it is in maintenance", StorageAttacks::maintenance),
                new Attack("LOSTHANGS", "it hangs, and answers again a minute later", StorageAttacks::hangs),
                new Attack("LOSTPAUSE", "the agent is paused twice while it stutters", StorageAttacks::paused),
                new Attack("LOSTHELD", "the kernel holds the last write of a VM", StorageAttacks::held),
                new Attack("LOSTHEIR", "the same, and the agent that ended the VM is gone", StorageAttacks::heir),
                new Attack("LOSTHEIR-JOURNAL", "the same, and its journal was broken", () -> withheld(true, 1)),
                new Attack("LOSTHEIR-FULL", "the same, and its tmpfs was full", StorageAttacks::fullTmpfs),
                new Attack("LOSTFLAPS", "it answers once more while the VM is being killed", StorageAttacks::flaps),
                new Attack("LOSTKILLED", "it hangs, and an operator kills a VM", () -> killed(false)),
                new Attack("LOSTRESTORED", "the same, and it comes back as it was before", () -> killed(true)),
                new Attack("LOSTFENCED", "the same, and then its host is fenced", StorageAttacks::fenced),
                new Attack("LOSTLATCHED", "the same, and no list shows it before the latch", StorageAttacks::latched),
                new Attack("LOSTIDLE", "the same with the last VM of its host", StorageAttacks::idle),
                new Attack(
                        "ENDEDWELL", "a VM ends on a healthy host, and is asked for at once", StorageAttacks::ended));
    }

    private static Stage stage(int storages, boolean maintenance, boolean hook) {
        List<CellConfig> configs =
                Schedule.configs(3, storages, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, 3, false).stream()
                        .map(config -> caring(config, maintenance))
                        .map(config -> hook ? config.hooked(new Hook(HookMode.ENFORCE, Duration.ofSeconds(2))) : config)
                        .toList();
        Stage stage = new Stage(configs, 42);
        stage.cell.disks.turnOn(Optional.of(LOST));
        stage.h(1).disks.put(Stage.VM, 0);
        if (storages > 1) {
            stage.h(1).disks.put(OTHER, 1);
            stage.h(1).adopt(OTHER);
        }
        return stage.vmOn(1);
    }

    static CellConfig caring(CellConfig config, boolean maintenance) {
        List<StorageSpec> specs = config.storages().stream()
                .map(spec -> new StorageSpec(
                        spec.id(),
                        spec.path(),
                        spec.mount(),
                        new StorageCare(
                                Optional.empty(), Optional.of(LOST), maintenance, List.of(SimDisks.home(spec.id())))))
                .toList();
        return new CellConfig(
                config.cell(),
                config.host(),
                config.members(),
                config.planes(),
                specs,
                config.deadlines(),
                config.rhoPpm(),
                config.flight(),
                config.action(),
                config.watchdog(),
                config.stormLimit(),
                config.stormWindow(),
                config.rejoin(),
                config.reaction(),
                config.hook(),
                config.ladder());
    }

    private static Absence said(Stage stage) {
        ReplyCommand reply = stage.ask(1, id -> new RequestObservation.AbsenceAsked(id, Stage.VM));
        return reply instanceof ReplyCommand.ReplyAbsence said ? said.answer() : Absence.UNKNOWN;
    }

    static boolean isAbsent(Stage stage) {
        return said(stage) == Absence.ABSENT;
    }

    /** The host wakes under a claim, with little left of its lease. */
    private static String paused() {
        Stage stage = stage(3, false, false);
        stage.h(1).agent.pause(5_000 * SimCell.MILLI, 0);
        stage.cell.faults.fail(0, 0, 1);
        stage.run(6_000);
        stage.h(1).agent.pause(4_000 * SimCell.MILLI, 0);
        stage.run(6_500);
        stage.cell.faults.fail(0, 0, -1);
        stage.run(20_000);
        return untouched(stage, "a VM was ended for a silence that its paused host did not watch");
    }

    private static String untouched(Stage stage, String why) {
        stage.must(stage.vmRunsOn(1), "I5", why);
        return stage.verdict();
    }

    private static String one() {
        Stage stage = stage(3, false, false);
        stage.cell.faults.fail(0, 0, 1);
        stage.run(7_000);
        stage.must(stage.vmRunsOn(1), "I5", "a VM was ended before its storage counts as lost");
        stage.must(stage.await(15_000, () -> !stage.vmRunsOn(1)), "LOST", "the VM was not ended");
        stage.must(stage.h(1).vms.isRunning(OTHER), "I5", "a VM on another storage was ended");
        stage.must(stage.await(5_000, () -> said(stage) == Absence.ABSENT), "LOST", "h1 does not say that it is gone");
        stage.must(isAlertRaised(stage), "LOST", "no alert names the storage and the VM");
        stage.must(stage.leaseLives(1) && !stage.isClaimed(1), "I5", "h1 lost more than one VM");
        stage.run(30_000);
        stage.must(stage.h(1).vms.isRunning(OTHER), "I5", "a VM on another storage was ended later");
        return stage.verdict();
    }

    /** What the hook hears: empty for a yes. */
    private static String refusal(Stage stage, int host) {
        long askedNs = stage.h(host).nowNs();
        ReplyCommand reply = stage.ask(host, id -> new RequestObservation.StartAsked(id, Stage.VM, false, 0, askedNs));
        return reply instanceof ReplyCommand.ReplyAdmitted
                ? ""
                : reply instanceof ReplyCommand.ReplyRefused no ? no.code() : "no answer";
    }

    private static String again() {
        Stage stage = stage(3, false, true);
        stage.cell.faults.fail(0, 0, 1);
        stage.must(stage.await(30_000, () -> !stage.vmRunsOn(1)), "LOST", "the VM was not ended");
        stage.must(stage.await(5_000, () -> said(stage) == Absence.ABSENT), "LOST", "h1 does not say that it is gone");
        stage.run(3_000);
        String here = refusal(stage, 1);
        stage.must(here.equals("storage-lost"), "LOST", "h1 lets it start on a storage that it has lost: " + here);
        String there = refusal(stage, 2);
        stage.must(there.isEmpty(), "LOST", "it does not start where the storage answers: " + there);
        return stage.verdict();
    }

    private static boolean isAlertRaised(Stage stage) {
        return DiskAttacks.alerts(stage, "vms-without-storage", Stage.VM.toString());
    }

    private static String everybody() {
        Stage stage = stage(3, false, false);
        for (int host = 0; host < 3; host++) {
            stage.cell.faults.fail(host, 0, 1);
        }
        stage.run(60_000);
        return untouched(stage, "a VM was ended for a storage that nobody can use");
    }

    private static String maintenance() {
        Stage stage = stage(3, true, false);
        stage.cell.faults.fail(0, 0, 1);
        stage.run(60_000);
        return untouched(stage, "a VM was ended for a storage in maintenance");
    }

    private static String hangs() {
        Stage stage = stage(3, false, false);
        stage.hang(1, 0, 1);
        stage.run(60_000);
        stage.must(stage.vmRunsOn(1), "I5", "a VM was ended that only waits for its disk");
        stage.hang(1, 0, -1);
        stage.run(10_000);
        return untouched(stage, "a VM was ended when its storage came back");
    }

    /** The kernel gives reads back with errors, and begins to wait when the VM is killed. */
    private static String held() {
        return withheld(false, 0);
    }

    private static String heir() {
        return withheld(true, 0);
    }

    private static String fullTmpfs() {
        Stage stage = stage(3, false, false);
        stage.h(1).tmpfs.isFull = true;
        stage.cell.time.after(30_000 * SimCell.MILLI, () -> stage.h(1).tmpfs.isFull = false);
        return withheld(stage, true, 0);
    }

    private static String withheld(boolean restart, int journalFaults) {
        return withheld(stage(3, false, false), restart, journalFaults);
    }

    private static String withheld(Stage stage, boolean restart, int journalFaults) {
        stage.cell.journal.breakIt(stage.h(1), journalFaults);
        stage.cell.faults.fail(0, 0, 1);
        stage.cell.tap = (at, seen, nowNs, step) -> {
            if (step.commands().stream().anyMatch(LocalCommand.EndVms.class::isInstance)) {
                stage.cell.tap = null;
            }
        };
        int limitMs = stage.h(1).tmpfs.isFull ? 45_000 : 30_000;
        stage.must(stage.await(limitMs, () -> stage.cell.tap == null), "LOST", "the VM is not ended");
        stage.hang(1, 0, 1);
        stage.must(stage.await(2_000, () -> !stage.vmRunsOn(1)), "SCRIPT", "the VM does not end");
        stage.cell.journal.breakIt(stage.h(1), -journalFaults);
        stage.h(1).tmpfs.isFull = false;
        if (restart) {
            stage.h(1).agent.stop();
            stage.h(1).agent.start();
        }
        stage.run(3_000);
        if (said(stage) == Absence.ABSENT) {
            stage.h(2).adopt(Stage.VM);
            stage.run(1_000);
        }
        stage.cell.faults.fail(0, 0, -1);
        stage.hang(1, 0, -1);
        stage.run(5_000);
        stage.must(said(stage) == Absence.ABSENT, "LOST", "h1 does not say that it is gone when all has landed");
        return stage.verdict();
    }

    /** The kill comes after the answer, and the kernel holds the last write again. */
    private static String flaps() {
        Stage stage = stage(3, false, false);
        stage.h(1).disks.beforeKillNs = 3_000 * SimCell.MILLI;
        stage.cell.faults.fail(0, 0, 1);
        stage.must(stage.await(30_000, () -> isTold(stage)), "SCRIPT", "the VM is not ended");
        stage.cell.faults.fail(0, 0, -1);
        stage.run(2_000);
        stage.must(stage.vmRunsOn(1), "SCRIPT", "the VM ended too early");
        stage.hang(1, 0, 1);
        stage.must(stage.await(3_000, () -> !stage.vmRunsOn(1)), "SCRIPT", "the VM does not end");
        stage.run(3_000);
        if (said(stage) == Absence.ABSENT) {
            stage.h(2).adopt(Stage.VM);
            stage.run(1_000);
        }
        stage.hang(1, 0, -1);
        stage.run(5_000);
        stage.must(said(stage) == Absence.ABSENT, "LOST", "h1 does not say that it is gone when all has landed");
        return stage.verdict();
    }

    private static boolean isTold(Stage stage) {
        return stage.h(1).tmpfs.barriers.contains(Stage.VM);
    }

    private static Stage killedWhileItHangs() {
        Stage stage = stage(3, false, false);
        killWhileItHangs(stage);
        return stage;
    }

    private static void killWhileItHangs(Stage stage) {
        stage.hang(1, 0, 1);
        stage.run(1_000);
        stage.h(1).disks.heldBackNs = 500 * SimCell.MILLI;
        stage.h(1).disks.destroy(Stage.VM);
        stage.run(500);
    }

    /** Restored, its worker ends for good with the first answer, and shows nothing of what the kernel sends then. */
    private static String killed(boolean restored) {
        Stage stage = stage(3, false, false);
        SimStorage storage = stage.cell.storages().get(0);
        SimStorage.Image before = storage.image();
        killWhileItHangs(stage);
        if (restored) {
            storage.goBack(before);
        }
        boolean early = said(stage) == Absence.ABSENT;
        if (early) {
            stage.h(2).adopt(Stage.VM);
        }
        stage.hang(1, 0, -1);
        if (!early) {
            stage.must(
                    stage.await(5_000, () -> said(stage) == Absence.ABSENT), "LOST", "h1 never says that it is gone");
            stage.h(2).adopt(Stage.VM);
        }
        stage.run(2_000);
        return stage.verdict();
    }

    /** No process is left to stop there, and the kernel still holds the write. */
    private static String fenced() {
        Stage stage = killedWhileItHangs();
        stage.isolate(1, 1);
        stage.must(stage.await(60_000, () -> stage.isProven(1)), "SCRIPT", "h1 is not proven gone");
        stage.h(2).adopt(Stage.VM);
        stage.isolate(1, -1);
        stage.hang(1, 0, -1);
        stage.run(2_000);
        return stage.verdict();
    }

    private static String latched() {
        Stage stage = stage(1, false, false);
        stage.isolate(1, 1);
        stage.run(300);
        stage.h(1).vms.libvirtHangs = true;
        stage.h(1).disks.heldBackNs = 500 * SimCell.MILLI;
        stage.h(1).disks.destroy(Stage.VM);
        return elsewhereAndBack(stage);
    }

    /** It has nothing to lose any more, and still owes its end: its kernel would send the write. */
    private static String idle() {
        Stage stage = stage(1, false, false);
        stage.hang(1, 0, 1);
        stage.run(300);
        stage.h(1).disks.heldBackNs = 500 * SimCell.MILLI;
        stage.h(1).disks.destroy(Stage.VM);
        stage.run(4_000);
        stage.cell.cutAll(stage.h(1), 1);
        return elsewhereAndBack(stage);
    }

    private static String elsewhereAndBack(Stage stage) {
        stage.must(stage.await(60_000, () -> stage.isProven(1)), "I7", "h1 is not proven gone");
        stage.h(2).adopt(Stage.VM);
        stage.isolate(1, -1);
        stage.run(2_000);
        return stage.verdict();
    }

    private static String ended() {
        Stage stage = stage(3, false, false);
        stage.slow(1, 0);
        stage.run(1_000);
        stage.h(1).disks.destroy(Stage.VM);
        long beganNs = stage.cell.time.nowNs();
        stage.must(said(stage) == Absence.ABSENT, "LOST", "h1 does not say that it is gone");
        boolean soon = stage.cell.time.nowNs() - beganNs < 300 * SimCell.MILLI;
        stage.must(soon, "LOST", "h1 takes long to say that it is gone");
        return stage.verdict();
    }
}
