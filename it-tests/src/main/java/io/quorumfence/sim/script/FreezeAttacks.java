package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;

/** Hosts with the action freeze lose their leases (rule 25). */
final class FreezeAttacks {
    private static final long RESET_MS = 20_000;

    private FreezeAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("freeze-outage", "the ports return over 30 s", () -> outage(cell(3, 1, 2, 3))),
                new Attack("freeze-beside-idle", "empty hosts return first", () -> outage(cell(3, 1))),
                InstalledCell.attack(
                        "freeze-beside-maintenance",
                        "one host is shut down, and an empty one rejoins first",
                        4,
                        FreezeAttacks::besideMaintenance,
                        With.FREEZE),
                InstalledCell.attack(
                        "freeze-half-empty",
                        "two of four are empty, and the storages are behind the filters",
                        4,
                        FreezeAttacks::halfEmpty,
                        With.FREEZE),
                new Attack(
                        "freeze-empty-gets-vm", "a VM bypasses the hook on an empty host", FreezeAttacks::emptyGetsVm),
                new Attack("freeze-empty-survivor", "only an empty host returns", FreezeAttacks::emptySurvivor),
                new Attack("freeze-old-record", "one host missed a change of the record", FreezeAttacks::oldRecord),
                new Attack(
                        "freeze-beside-reboot", "a host that knows of no outage returns first", FreezeAttacks::reboot),
                new Attack("freeze-early-claim", "one port goes down first, and is claimed", FreezeAttacks::earlyClaim),
                new Attack("freeze-alone", "one host is cut off past its failover", FreezeAttacks::alone),
                new Attack("freeze-deaf", "a frozen host is heard and hears nothing", FreezeAttacks::deaf),
                new Attack("freeze-death", "a host dies in the outage", FreezeAttacks::death),
                new Attack("freeze-proven-pair", "two proven hosts meet", FreezeAttacks::provenPair),
                new Attack("freeze-unknown-proof", "a frozen host missed its peer's proof", () -> unknownProof(false)),
                new Attack("freeze-after-vote", "the same, but its stand-in has promised", () -> unknownProof(true)),
                new Attack("freeze-late-resume", "the filter opens late, in a new cut", FreezeAttacks::lateResume),
                InstalledCell.attack(
                        "freeze-before-intent",
                        "the outage begins while a host waits for the BMC of a dead peer",
                        3,
                        FreezeAttacks::beforeIntent,
                        With.FREEZE,
                        With.BMC),
                InstalledCell.attack(
                        "freeze-under-intent",
                        "the outage begins while a host switches a peer off",
                        3,
                        FreezeAttacks::underIntent,
                        With.FREEZE,
                        With.BMC),
                new Attack("freeze-fails", "the filter does not close", FreezeAttacks::fails),
                new Attack("freeze-crash", "the agent restarts behind the filter", FreezeAttacks::crash),
                new Attack("freeze-limit", "the outage does not end", FreezeAttacks::limit),
                mixed("freeze-mixed", "one host meets an obstacle that is newer than its check", 3, 1),
                mixed("freeze-minority", "only one host of three can freeze", 3, 1, 2),
                mixed("freeze-one-of-two", "only one host of two can freeze", 2, 1),
                new Attack("freeze-obstacle", "a VM has a disk that no filter covers", FreezeAttacks::obstacle));
    }

    private static Attack mixed(String name, String what, int hosts, int... stopping) {
        return InstalledCell.attack(name, what, hosts, cell -> playMixed(cell, stopping), With.FREEZE);
    }

    static Stage cell(int hosts, int... withVms) {
        List<CellConfig> configs =
                Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, hosts, false).stream()
                        .map(one ->
                                ConfigChange.freezing(one.climbing(one.ladder().waitingForLease(true))))
                        .toList();
        return DefaultCell.withVms(new Stage(configs, 42, true), withVms);
    }

    static void freeze(Stage stage, int host) {
        stage.isolate(host, 1);
        stage.must(stage.await(10_000, stage.h(host).freezer::isClosed), "I3", "h" + host + " does not freeze");
    }

    private static void cutAll(Stage stage) {
        stage.cell.hosts().forEach(host -> stage.isolate(host.index + 1, 1));
        stage.run(20_000);
    }

    /** Mends the link between two hosts that are both cut off. */
    private static void meet(Stage stage, int one, int other) {
        stage.part(one, other, -2);
    }

    static String isReset(Stage stage, int host) {
        stage.must(stage.await(RESET_MS, () -> !stage.h(host).powered), "I7", "h" + host + " is not reset");
        return stage.verdict();
    }

    private static String outage(Stage stage) {
        cutAll(stage);
        stage.must(DefaultCell.alerts(stage, 1, "vms-frozen"), "ALERT", "h1 does not say that it is frozen");
        stage.isolate(3, -1);
        stage.isolate(2, -1);
        stage.run(30_000);
        stage.isolate(1, -1);
        return allResume(stage);
    }

    private static String allResume(Stage stage) {
        stage.run(15_000);
        boolean well = stage.cell.hosts().stream().allMatch(host -> host.holdsLease() && !host.freezer.isClosed());
        boolean kept = stage.h(1).vms.isRunning(DefaultCell.vmOf(1)) && stage.cell.resets == 0;
        stage.must(well && kept, "STOP", "the cell does not go on after the outage");
        return stage.verdict();
    }

    private static void besideMaintenance(InstalledCell cell) {
        cell.shutDown(4);
        cell.empty(3);
        cell.isolateAll(1);
        cell.run(60_000);
        cell.stage.isolate(3, -1);
        cell.run(10_000);
        cell.stage.cell.faults.heal();
        mustResume(cell);
    }

    /** The last host can freeze, and its port returns last. */
    private static void playMixed(InstalledCell cell, int... stopping) {
        int last = cell.stage.cell.size();
        for (int host : stopping) {
            cell.h(host).freezer.obstacle = "a VM uses Fibre Channel";
        }
        cell.isolateAll(1);
        cell.run(60_000);
        for (int host : stopping) {
            cell.stage.must(
                    cell.h(host).vms.isEmpty() && cell.h(host).boots == 1,
                    "I3",
                    "h" + host + " does not just stop its VM");
        }
        for (int host = 1; host <= last; host++) {
            cell.stage.isolate(host, -1);
            cell.run(15_000);
        }
        cell.stage.must(!cell.h(last).freezer.isClosed(), "I7", "a host stays frozen");
        cell.mustKeepVms(60_000, last);
        cell.stage.must(cell.stage.cell.resets == 0, "STOP", "a host was reset");
        for (int host : stopping) {
            cell.stage.must(cell.recovery.runs(DefaultCell.vmOf(host)), "I7", "the VM of h" + host + " stays down");
        }
    }

    private static void halfEmpty(InstalledCell cell) {
        cell.empty(3);
        cell.empty(4);
        cell.isolateAll(1);
        cell.run(60_000);
        List.of(3, 4).forEach(host -> cell.stage.hangStorages(host, 1));
        cell.isolateAll(-1);
        mustResume(cell);
    }

    /** h3 loses its power. Returns the host that claims it. */
    private static SimHost claimerOfDeadHost(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.powerOff(3);
        stage.must(stage.await(20_000, () -> stage.isClaimed(3)), "I7", "h3 is not claimed");
        return stage.cell.host(stage.claimOn(3).orElseThrow().claimer());
    }

    private static void beforeIntent(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.cell.power.silent.add(cell.h(3).id);
        SimHost claimer = claimerOfDeadHost(cell);
        cell.run(8_500); // h3's lease is over, and the first status query has not timed out
        stage.must(
                stage.claimOn(3).orElseThrow().stage() == ClaimStage.CLAIMED, "SCRIPT", "the claimer no longer waits");
        cell.isolateAll(1);
        cell.run(30_000);
        stage.must(claimer.freezer.isClosed(), "STOP", "the claimer has sent no off, and does not freeze");
        cell.isolateAll(-1);
        cell.mustMove(3, 120_000);
        cell.mustKeepVms(10_000, 1, 2);
    }

    private static void underIntent(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.cell.power.unroutable.add(cell.h(3).id);
        SimHost claimer = claimerOfDeadHost(cell);
        stage.cell.tap = (at, seen, nowNs, step) -> {
            if (step.events().stream().anyMatch(JournalEvent.PowerAsked.class::isInstance)) {
                stage.cell.tap = null;
                cell.isolateAll(1);
            }
        };
        stage.must(stage.await(20_000, () -> stage.cell.tap == null), "SCRIPT", "no host sends an off");
        stage.must(!stage.await(30_000, claimer.freezer::isClosed), "POWER", "an off may wait behind the filter");
    }

    private static void mustResume(InstalledCell cell) {
        cell.run(5_000);
        cell.stage.must(!cell.h(1).freezer.isClosed() && !cell.h(2).freezer.isClosed(), "I7", "a host stays frozen");
        cell.mustKeepVms(30_000, 1, 2);
        cell.stage.must(cell.stage.cell.resets == 0 && cell.h(3).holdsLease(), "I7", "the empty host does not go on");
    }

    private static String emptyGetsVm() {
        Stage stage = cell(3, 1);
        cutAll(stage);
        stage.must(!stage.vmOn(3).vmRunsOn(3), "I3", "a VM runs on a host without a lease or filter");
        return stage.verdict();
    }

    private static String emptySurvivor() {
        Stage stage = cell(2, 1);
        cutAll(stage);
        stage.powerOff(1);
        stage.cell.faults.heal();
        DefaultCell.mustBeProven(stage, 1, 70_000);
        return stage.verdict();
    }

    private static String oldRecord() {
        Stage stage = cell(2, 1, 2);
        stage.hangStorages(1, 1);
        stage.ask(2, id -> new RequestObservation.ClassAsked(id, "coordinator", Stage.VM, true, "operator", "test"));
        cutAll(stage);
        stage.cell.faults.heal();
        return allResume(stage);
    }

    private static String reboot() {
        Stage stage = cell(3, 1, 2);
        stage.cell.time.after(10_000 * SimCell.MILLI, () -> {
            stage.powerOff(3);
            stage.h(3).powerOn();
        });
        return outage(stage);
    }

    /** h3 joins behind h2's claim on h1, and reports it until h2 is back to withdraw it. */
    private static String earlyClaim() {
        Stage stage = cell(3, 1, 2);
        stage.cell.lock.hold(stage.h(2), stage.h(1).id);
        stage.isolate(1, 1);
        stage.must(stage.await(5_000, () -> stage.isClaimed(1)), "SCRIPT", "h1 is not claimed");
        stage.isolate(2, 1);
        stage.isolate(3, 1);
        for (int host : List.of(3, 1, 2)) {
            stage.run(15_000);
            stage.isolate(host, -1);
        }
        return allResume(stage);
    }

    private static String alone() {
        Stage stage = cell(3, 1);
        stage.isolate(1, 1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        stage.must(stage.h(1).freezer.isClosed(), "I3", "h1 is not frozen");
        stage.h(2).adopt(DefaultCell.vmOf(1));
        stage.isolate(1, -1);
        stage.run(60_000);
        return isReset(stage, 1);
    }

    private static String deaf() {
        Stage stage = cell(3, 1);
        stage.hangStorages(1, 1);
        stage.deafen(1, 2, 1);
        stage.deafen(1, 3, 1);
        DefaultCell.mustBeProven(stage, 1, 2 * DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String death() {
        Stage stage = cell(3, 1, 2, 3);
        cutAll(stage);
        stage.powerOff(3);
        stage.cell.faults.heal();
        DefaultCell.mustBeProven(stage, 3, 65_000);
        stage.must(stage.cell.resets == 0, "STOP", "a surviving host was reset");
        return stage.verdict();
    }

    private static String provenPair() {
        Stage stage = cell(3, 1, 2, 3);
        for (int host : List.of(1, 2)) {
            freeze(stage, host);
            DefaultCell.mustBeProven(stage, host, DefaultCell.FAST_BUDGET_MS);
        }
        meet(stage, 1, 2);
        stage.run(5_000);
        return stage.verdict();
    }

    /** h3 helps to prove h1. Without h3, and with h1 counted as promised, h4 and h5 then prove h2. */
    private static String unknownProof(boolean standInVotes) {
        Stage stage = cell(5, 1, 2, 3, 4, 5);
        stage.h(2).standIn.withholdsVote = !standInVotes;
        stage.hangStorages(2, 1);
        stage.h(2).agent.stop(); // its stand-in keeps the lease, and learns no record
        freeze(stage, 1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        stage.h(2).agent.start();
        stage.run(2_000);
        stage.isolate(3, 1);
        freeze(stage, 2);
        DefaultCell.mustBeProven(stage, 2, 3 * DefaultCell.FAST_BUDGET_MS);
        meet(stage, 2, 1);
        meet(stage, 2, 3);
        stage.run(5_000);
        return stage.verdict();
    }

    private static String lateResume() {
        Stage stage = cell(3, 1, 2, 3);
        cutAll(stage);
        stage.isolate(2, -1);
        stage.isolate(3, -1);
        stage.run(5_000);
        stage.h(1).freezer.resumeLagNs = 25_000 * SimCell.MILLI;
        stage.isolate(1, -1);
        stage.run(2_000);
        stage.isolate(1, 1);
        stage.run(30_000);
        stage.must(stage.isProven(1), "I7", "h1 is not proven");
        return stage.verdict();
    }

    private static String fails() {
        Stage stage = cell(3, 1);
        stage.h(1).freezer.failures = 1;
        stage.isolate(1, 1);
        return isReset(stage, 1);
    }

    private static String crash() {
        Stage stage = cell(3, 1);
        freeze(stage, 1);
        stage.run(1_000);
        stage.restartAgent(1, 200);
        return isReset(stage, 1);
    }

    private static String limit() {
        Stage stage = cell(2, 1, 2);
        cutAll(stage);
        stage.run(284_000);
        stage.must(stage.cell.resets == 0, "STOP", "a host gave up within five minutes");
        return isReset(stage, 1);
    }

    private static String obstacle() {
        Stage stage = cell(3, 1);
        stage.h(1).agent.offer(new LocalObservation.FreezeChecked("a VM uses Fibre Channel"));
        stage.must(DefaultCell.alerts(stage, 1, "freeze-unavailable"), "ALERT", "h1 does not name its obstacle");
        stage.isolate(1, 1);
        stage.run(DefaultCell.FAST_BUDGET_MS);
        stage.must(stage.h(1).vms.isEmpty() && stage.cell.resets == 0, "I3", "h1 does not just stop its VM");
        return stage.verdict();
    }
}
