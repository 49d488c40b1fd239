package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.UUID;

/** Hosts that are shut down in order, to be rebooted or to be off for a while (decision 0202). */
final class ShutdownAttacks {
    private ShutdownAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("DOWN", "a host is shut down in order, another one dies", ShutdownAttacks::another),
                new Attack("DOWNSTORM", "the same, and one fence in 10 minutes is allowed", ShutdownAttacks::storm),
                new Attack("DOWNCLAIMER", "who works on a dead host is shut down", ShutdownAttacks::claimer),
                new Attack("DOWNVM", "a host is shut down while a VM runs there", ShutdownAttacks::withVm),
                new Attack("DOWNNOT", "a host that was to be shut down goes on", ShutdownAttacks::goesOn),
                new Attack("DOWNALL", "all hosts are shut down, one after the other", ShutdownAttacks::all3),
                new Attack("DOWNRAW", "a VM is started there meanwhile, and no hook asks", ShutdownAttacks::noHook),
                new Attack("DOWNPERMIT", "a permit for a host that is shut down", ShutdownAttacks::permit),
                new Attack(
                        "DOWNHUNG",
                        "a start of an earlier life hangs in libvirt while its host is shut down",
                        ShutdownAttacks::hungStart));
    }

    private static List<CellConfig> configs(int stormLimit) {
        return Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, stormLimit, false);
    }

    private static Stage stage(int stormLimit) {
        return Stage.enforcing(configs(stormLimit));
    }

    private static String another() {
        return another(stage(3));
    }

    private static String storm() {
        return another(stage(1));
    }

    private static String another(Stage stage) {
        stage.vmOn(1);
        stage.h(3).shutDown(60_000 * SimCell.MILLI);
        stage.must(stage.await(4_000, () -> stage.isProven(3)), "I7", "h3 is shut down and does not say so");
        stage.run(8_000);
        stage.must(!stage.isClaimed(3) && !stage.isSuspectedBy(3, 1), "I5", "who is shut down in order is suspected");
        stage.powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is dead and not proven by h2 alone");
        stage.must(!stage.isProven(1) || starts(stage), "I7", "its VM starts nowhere");
        stage.must(stage.await(70_000, () -> stage.leaseLives(3)), "I7", "h3 is up again and does not join");
        return stage.verdict();
    }

    private static boolean starts(Stage stage) {
        return starts(stage, 2);
    }

    private static boolean starts(Stage stage, int destination) {
        PermitBasis proven =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        return PermitAttacks.asked(stage, Stage.VM, 1, destination, proven).isPresent();
    }

    /** It has no time for the proof, and whoever is left would not reach enough others to take the claim over. */
    private static String claimer() {
        Stage stage = stage(3).vmOn(1);
        stage.powerOff(1);
        stage.must(stage.await(8_000, () -> stage.isClaimed(1)), "I7", "h1 is dead and not claimed");
        SimHost claimer = stage.cell.host(stage.claimOn(1).orElseThrow().claimer());
        int heir = claimer == stage.h(2) ? 3 : 2;
        claimer.shutDown(Fault.FOR_GOOD);
        boolean goesOn = stage.await(
                3_000,
                () -> stage.isClaimed(1)
                        && stage.claimOn(1).orElseThrow().claimer().equals(stage.h(heir).id));
        stage.must(goesOn, "I7", "who is left does not go on at once");
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is dead and not proven by who is left");
        stage.must(!stage.isProven(1) || starts(stage, heir), "I7", "its VM starts nowhere");
        return stage.verdict();
    }

    /** It says nothing before its VM has ended, and nothing is stopped for that. */
    private static String withVm() {
        Stage stage = stage(3).vmOn(3);
        stage.h(3).goDown();
        stage.run(6_000);
        stage.must(stage.vmRunsOn(3) && stage.leaseLives(3), "I5", "a VM was stopped because its host goes down");
        stage.h(3).vms.start(new VmId(new UUID(7, 8)), SimCell.MILLI, SimCell.MILLI);
        stage.run(1_000);
        stage.must(stage.h(3).vms.all().size() == 1, "SHUTDOWN", "a VM starts on a host that goes down");
        stage.must(!stage.isProven(3), "I1", "h3 says that it has ended, and has a VM");
        stage.h(3).vms.stop(Stage.VM);
        stage.must(stage.await(8_000, () -> stage.isProven(3)), "I7", "h3 has no VM left and does not say so");
        return stage.verdict();
    }

    /**
     * Its next agent finds the lease expiry: the old incarnation is over for everybody, and a new one joins in the same
     * boot.
     */
    private static String goesOn() {
        Stage stage = stage(3);
        stage.h(3).goDown();
        stage.must(stage.await(4_000, () -> stage.isProven(3)), "I7", "h3 does not say that it goes down");
        stage.restartAgent(3, 500);
        stage.must(stage.await(8_000, () -> stage.leaseLives(3)), "I7", "h3 goes on and does not join again");
        stage.vmOn(3).isolate(3, 1);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is cut off and not proven");
        return stage.verdict();
    }

    /** It lets nothing start any more, so who asks has to hear that at once and may start the VM elsewhere. */
    private static String permit() {
        Stage stage = stage(3);
        Permit permit = PermitAttacks.granted(stage, Stage.VM, 1, 3);
        stage.h(3).adopt(new VmId(new UUID(7, 8))); // takes a while to end
        stage.run(3_000);
        stage.h(3).goDown();
        ReplyCommand said = stage.ask(3, id -> new RequestObservation.RedeemAsked(id, permit.id(), permit.vm()));
        stage.must(!(said instanceof ReplyCommand.ReplyPermit), "I7", "h3 takes the permit, and lets no VM start");
        stage.h(3).vms.stop(new VmId(new UUID(7, 8)));
        stage.must(stage.await(8_000, () -> stage.isProven(3)), "I7", "h3 has no VM left and does not say so");
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 1, 2), "I7", "its VM starts nowhere");
        return stage.verdict();
    }

    /** Nobody is left to claim anybody, and all come back. */
    private static String all3() {
        Stage stage = stage(3);
        for (int host = 1; host <= 3; host++) {
            int down = host;
            stage.h(host).shutDown(20_000 * SimCell.MILLI);
            stage.must(stage.await(3_500, () -> stage.isProven(down)), "I7", "h" + down + " does not say so");
        }
        for (int host = 1; host <= 3; host++) {
            int up = host;
            stage.must(stage.await(40_000, () -> stage.leaseLives(up)), "I7", "h" + up + " does not come back");
        }
        return stage.verdict();
    }

    /** Its siblings would take its VMs for gone, and the VM could start elsewhere beside this one. */
    private static String noHook() {
        Stage stage = new Stage(configs(3), 42);
        stage.h(3).goDown();
        stage.run(3_000);
        stage.h(3).agent.stop();
        stage.h(3).adopt(Stage.VM);
        stage.run(500);
        stage.must(!stage.isProven(3), "I1", "h3 says that it has no VM, and one runs there");
        return stage.verdict();
    }

    /** Without a watchdog nothing ends that start, and the host joins again beside it. */
    private static String hungStart() {
        Stage stage = Stage.enforcing(configs(3).stream()
                .map(one -> one.under(one.deadlines(), one.action(), WatchdogKind.NONE))
                .toList());
        stage.h(3).vms.hidesStarting = true;
        stage.h(3).vms.start(Stage.VM, SimCell.MILLI, 45_000 * SimCell.MILLI);
        stage.run(2_000);
        stage.must(!stage.record().openPermits(Stage.VM).isEmpty(), "SCRIPT", "h3 does not let the VM start");
        stage.isolate(3, 1);
        stage.must(stage.await(15_000, () -> !stage.leaseLives(3)), "SCRIPT", "h3 keeps its lease");
        stage.run(1_000);
        stage.isolate(3, -1);
        stage.must(stage.await(15_000, () -> stage.leaseLives(3)), "SCRIPT", "h3 does not come back");
        stage.run(2_000);
        stage.h(3).goDown();
        stage.run(5_000);
        stage.h(2).vms.start(Stage.VM, SimCell.MILLI, SimCell.MILLI);
        stage.run(30_000);
        return stage.verdict();
    }
}
