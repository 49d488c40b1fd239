package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import java.util.List;

/** Schedules around starts of which nobody but the hook is told, in cells whose hosts all enforce it. */
final class HookAttacks {
    private HookAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "BACKDOOR",
                        "a VM is started on two hosts in the same instant, and nobody is asked",
                        HookAttacks::backdoor),
                new Attack(
                        "SILENT",
                        "a VM's host falls silent right after its start, and it is started elsewhere",
                        HookAttacks::silent),
                new Attack("STARTAGAIN", "a VM is stopped and started again while its host dies", HookAttacks::restart),
                new Attack("REUSED", "the same, and the first start was by a permit", HookAttacks::again),
                new Attack(
                        "LATECLAIM", "the claim of a start is decided after the start was refused", HookAttacks::late),
                new Attack("OLDSIGHT", "a list from before a start shows the run before it", HookAttacks::oldView),
                new Attack(
                        "MOVELATE", "a migration is let in after its VM has started elsewhere", HookAttacks::moveLate),
                new Attack(
                        "MOVESECOND",
                        "a second migration is let in when the target of the first one is all that is left",
                        HookAttacks::moveSecond),
                new Attack(
                        "HUNGLIST",
                        "libvirt hangs on one host, and another one dies",
                        () -> hungList(enforcing(false))),
                new Attack(
                        "HUNGLIST-OFF",
                        "the same, and nobody asks for a start on the first one",
                        () -> hungList(Stage.of(3, 1, SelfFenceAction.STOP_VMS))),
                new Attack("HUNGSTART", "libvirt hangs between a start's question and its process", HookAttacks::hung));
    }

    static Stage enforcing(boolean shells) {
        return enforcing(3, shells);
    }

    private static Stage enforcing(int hosts, boolean shells) {
        List<CellConfig> plain =
                Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, hosts, shells);
        return Stage.enforcing(plain);
    }

    private static void start(Stage stage, int host, long execMs) {
        stage.h(host).vms.start(Stage.VM, SimCell.MILLI, execMs * SimCell.MILLI);
    }

    /** What runs on h2 is in its process table; what is about to run there is known only where it had to ask. */
    private static String hungList(Stage stage) {
        boolean asks = stage.h(2).config.hook().mode() == HookMode.ENFORCE;
        stage.vmOn(1);
        stage.h(2).vms.libvirtHangs = true;
        stage.run(4_000);
        stage.powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is not proven");
        boolean allowed = stage.await(5_000, () -> isAllowedOnThird(stage));
        stage.must(allowed || !asks, "I7", "a libvirtd that hangs on h2 bars the starts of the cell");
        stage.must(!allowed || asks, "I8", "a permit is given while libvirt on h2 may be starting the VM");
        return stage.verdict();
    }

    private static boolean isAllowedOnThird(Stage stage) {
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        return PermitAttacks.asked(stage, Stage.VM, 1, 3, proof).isPresent();
    }

    /** h2 shows neither process nor word of the VM, and its claim in the record does. */
    private static String hung() {
        Stage stage = enforcing(false);
        start(stage, 2, 20_000);
        stage.await(2_000, () -> !stage.record().permits().isEmpty());
        stage.h(2).vms.libvirtHangs = true;
        stage.run(2_000);
        start(stage, 3, 1);
        stage.run(25_000);
        stage.must(running(stage) == 1, "I1", "the VM runs on " + running(stage) + " hosts");
        return stage.verdict();
    }

    private static long running(Stage stage) {
        return stage.cell.hosts().stream()
                .filter(host -> host.vms.isRunning(Stage.VM))
                .count();
    }

    private static String backdoor() {
        Stage stage = enforcing(false);
        start(stage, 1, 20);
        start(stage, 2, 20);
        stage.run(4_000);
        stage.must(running(stage) == 1, "I7", "the VM runs " + running(stage) + " times");
        start(stage, 3, 20);
        stage.run(3_000);
        stage.must(running(stage) == 1, "I7", "the VM runs " + running(stage) + " times");
        return stage.verdict();
    }

    /** Before any beat can tell of it. */
    private static String silent() {
        Stage stage = enforcing(false);
        start(stage, 1, 0);
        boolean claimed = stage.await(2_000, () -> !stage.record().permits().isEmpty());
        stage.must(claimed, "I7", "h1 did not claim the VM");
        stage.isolate(1, 1);
        stage.run(20);
        start(stage, 2, 0);
        stage.run(2_500);
        stage.must(!stage.vmRunsOn(2), "I1", "the VM starts on h2 while h1 may run it");
        return stage.verdict();
    }

    /** The shell finds no process of the second start, and the last beat still tells of the first. */
    private static String restart() {
        Stage stage = enforcing(true);
        start(stage, 1, 0);
        return dies(stage);
    }

    private static String again() {
        Stage stage = enforcing(true);
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 2, 1), "I7", "no permit for h1");
        start(stage, 1, 0);
        return dies(stage);
    }

    private static String dies(Stage stage) {
        stage.must(stage.await(3_000, () -> stage.vmRunsOn(1)), "I7", "h1 did not start its VM");
        stage.run(3_000);
        stage.h(1).vms.libvirtHangs = true; // the list stays as it was
        stage.h(1).vms.stop(Stage.VM);
        start(stage, 1, 4_500);
        stage.run(150);
        stage.isolate(1, 1);
        stage.await(4_200, () -> stage.isProven(1));
        stage.must(!stage.isProven(1), "I2", "a shell proves h1 while a start that it cannot see is under way");
        return stage.verdict();
    }

    /** Nothing stands for it, and the next one to ask shall not wait for ever. */
    private static String late() {
        for (int ms = 150; ms <= 900; ms += 50) {
            Stage stage = enforcing(false);
            stage.must(PermitAttacks.mayStart(stage, Stage.VM, 2, 1), "I7", "no permit for h1");
            stage.cell.faults.ioFloor(0, 0, ms * SimCell.MILLI);
            start(stage, 1, 0);
            stage.run(6_000);
            stage.cell.faults.ioFloor(0, 0, 0);
            stage.h(1).vms.stop(Stage.VM);
            stage.run(20_000);
            boolean left = stage.record().permits().stream().anyMatch(permit -> permit.isOpen() && permit.isClaim());
            stage.must(!left, "I7", "with " + ms + " ms a claim stays for a VM that runs nowhere");
            if (!stage.verdict().isEmpty()) {
                return stage.verdict();
            }
        }
        return "";
    }

    private static int starts(Stage stage) {
        return (int)
                stage.record().permits().stream().filter(Permit::isStartClaim).count();
    }

    private static String oldView() {
        Stage stage = enforcing(false);
        start(stage, 1, 0);
        stage.must(stage.await(3_000, () -> stage.vmRunsOn(1)), "I7", "h1 did not start its VM");
        stage.run(3_000);
        int before = starts(stage);
        stage.h(1).vms.stop(Stage.VM);
        stage.cell.tap = (at, seen, nowNs, step) -> {
            if (at == stage.h(1) && step.events().stream().anyMatch(JournalEvent.StartAdmitted.class::isInstance)) {
                stage.cell.tap = null;
                at.after(0, () -> oldLists(at));
            }
        };
        start(stage, 1, 4_000);
        stage.must(stage.await(2_000, () -> starts(stage) > before), "I7", "h1 claims no second start");
        stage.run(1_000);
        start(stage, 2, 0);
        stage.run(3_000);
        stage.must(!stage.vmRunsOn(2), "I1", "the VM starts on h2 while its start on h1 is under way");
        return stage.verdict();
    }

    /** Read before the start was allowed: one shows the run before it, one has a gap before qemu is there. */
    static void oldLists(SimHost host) {
        VmSeen old = new VmSeen(Stage.VM, "vm", 1, 1, "running");
        host.agent.offer(new LocalObservation.VmsListed(List.of(old), true, true, false, false, 0));
        host.agent.offer(new LocalObservation.VmsListed(List.of(), true, true, false, false, 0));
    }

    /** Found by seed 2080686789: libvirt does not say where a migration comes from. */
    private static String moveSecond() {
        for (int ms = 0; ms < 800; ms += 50) {
            Stage stage = enforcing(4, true);
            start(stage, 1, 0);
            stage.must(stage.await(3_000, () -> stage.vmRunsOn(1)), "I7", "h1 did not start its VM");
            stage.run(3_000);
            stage.h(1).agent.pause(12_000 * SimCell.MILLI, 0);
            stage.run(1_000);
            SimMove first = new SimMove(stage.h(1), stage.h(2), Stage.VM, 0, 0, 500 * SimCell.MILLI);
            first.breaks = true; // its process on h2 is there for a while
            first.begin();
            stage.run(600 + ms);
            stage.cell.cutAll(stage.h(3), 1);
            stage.cell.faults.readOnly(2, 0, 1);
            new SimMove(stage.h(1), stage.h(3), Stage.VM, 0, 0, 4_000 * SimCell.MILLI).begin();
            stage.await(1_700, () -> stage.isProven(1));
            stage.cell.faults.readOnly(2, 0, -1);
            stage.cell.cutAll(stage.h(3), -1);
            stage.run(3_000);
            if (!stage.verdict().isEmpty()) {
                return stage.verdict();
            }
        }
        return "";
    }

    private static String moveLate() {
        Stage stage = enforcing(false);
        start(stage, 1, 0);
        stage.must(stage.await(3_000, () -> stage.vmRunsOn(1)), "I7", "h1 did not start its VM");
        stage.run(3_000);
        stage.cell.cutAll(stage.h(2), 1); // it cannot tell that it arms, and goes on reading
        stage.cell.faults.readOnly(1, 0, 1);
        new SimMove(stage.h(1), stage.h(2), Stage.VM, 0, 0, 4_000 * SimCell.MILLI).begin();
        stage.run(100);
        stage.h(1).vms.stop(Stage.VM);
        stage.run(400);
        start(stage, 3, 0);
        stage.must(stage.await(800, () -> stage.vmRunsOn(3)), "I7", "h3 does not start it");
        stage.run(500);
        stage.cell.faults.readOnly(1, 0, -1);
        stage.cell.cutAll(stage.h(2), -1);
        stage.run(3_000);
        stage.must(!stage.vmRunsOn(2), "13", "h2 takes it in from h1, and h3 runs it");
        return stage.verdict();
    }
}
