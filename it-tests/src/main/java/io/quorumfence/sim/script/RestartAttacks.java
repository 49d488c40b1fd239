package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.Profile;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.UUID;

/** Schedules around an agent that ends, mostly in order, and what its successor begins with. */
final class RestartAttacks {
    private static final VmId ANOTHER = new VmId(new UUID(7, 8));

    private RestartAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("UPGRADE", "an agent is upgraded, and its successor is slow", RestartAttacks::upgrade),
                new Attack("UPGRADESLOW", "the successor takes two leases", RestartAttacks::twoLeases),
                new Attack("UPGRADEDIES", "no successor comes, and the host is cut off", RestartAttacks::dies),
                new Attack("UPGRADECUT", "the host is cut off when its agent ends", RestartAttacks::unheard),
                new Attack("UPGRADECLAIMER", "a claimer is upgraded at its work", RestartAttacks::claimer),
                new Attack("CLAIMERLOOPS", "a claimer's agent crashes again and again", RestartAttacks::loops),
                new Attack(
                        "UPGRADEHEIR",
                        "the successor of an agent with a longer lease beats once, and ends",
                        RestartAttacks::heir),
                new Attack("FIRSTSTEP", "an agent stands still before its first step", RestartAttacks::firstStep),
                new Attack("FIRSTSTEP-ARMED", "the same, and an end was promised", RestartAttacks::firstStepArmed),
                new Attack("UNKEPTLIFE", "tmpfs is full while a host joins anew", RestartAttacks::unkeptIncarnation),
                new Attack("UNLISTED", "an agent begins, and libvirt does not answer", RestartAttacks::unlisted));
    }

    private static Stage stage() {
        return new Stage(Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 3, true), 42, true).vmOn(3);
    }

    /** The stand-in takes over at once, so no peer fences the host over SSH. */
    private static String upgrade() {
        return outlives(4_000);
    }

    /** The ordinary lease of 6 s would have ended in between. */
    private static String twoLeases() {
        return outlives(12_000);
    }

    private static String outlives(long goneMs) {
        Stage stage = stage();
        stage.h(3).upgrade(goneMs * SimCell.MILLI);
        stage.run(goneMs + 10_000);
        boolean untouched = stage.vmRunsOn(3) && stage.claimOn(3).isEmpty() && stage.cell.resets == 0;
        stage.must(untouched, "I5", "h3 was ended or claimed during its agent's upgrade");
        return stage.verdict();
    }

    /** The stand-in renews until the host is cut off. */
    private static String dies() {
        Stage stage = stage();
        stage.h(3).sshOpen = false;
        stage.h(3).upgrade(Fault.FOR_GOOD);
        stage.run(2_000);
        stage.isolate(3, 1);
        stage.run(40_000);
        stage.must(stage.isProven(3), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }

    private static String unheard() {
        Stage stage = stage();
        stage.h(3).sshOpen = false;
        stage.isolate(3, 1);
        stage.h(3).upgrade(Fault.FOR_GOOD);
        stage.run(40_000);
        stage.must(stage.isProven(3), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }

    /** An agent leaves a tripled lease. The successor tells of the ordinary one, so that is what it has. */
    private static String heir() {
        Stage stage = stage();
        stage.h(3).sshOpen = false;
        stage.h(3).agent.stop();
        stage.h(3).keeper.postpone(12_000 * SimCell.MILLI);
        stage.h(3).agent.start();
        stage.run(300);
        stage.isolate(3, 1);
        stage.h(3).agent.stop();
        stage.run(30_000);
        stage.must(stage.isProven(3), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }

    /** Each new process would begin to count anew, and none lives for as long as a proof by time takes. */
    private static String loops() {
        Stage stage = claimed();
        int claimer = stage.cell.host(stage.claimOn(4).orElseThrow().claimer()).index + 1;
        for (int crash = 0; crash < 5; crash++) {
            stage.restartAgent(claimer, 300);
            stage.run(3_500);
        }
        stage.must(stage.isProven(4), "I7", "h4 stays claimed while its claimer's agent comes and goes");
        return stage.verdict();
    }

    private static Stage claimed() {
        Stage stage =
                new Stage(Schedule.configs(4, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 4, false), 42, true).vmOn(4);
        for (int number = 1; number <= 3; number++) {
            stage.h(number).adopt(new VmId(new UUID(7, 7 + number)));
        }
        stage.run(4_000);
        stage.powerOff(4);
        stage.must(stage.await(9_000, () -> stage.isClaimed(4)), "I7", "nobody claims h4");
        return stage;
    }

    /** Its stand-in is heard, and a peer goes on with its claim all the same. */
    private static String claimer() {
        Stage stage = claimed();
        HostId claimer = stage.claimOn(4).map(Claim::claimer).orElseThrow();
        stage.cell.host(claimer).upgrade(12_000 * SimCell.MILLI);
        stage.must(stage.await(13_000, () -> stage.isProven(4)), "I7", "h4 stays claimed while its claimer is away");
        return stage.verdict();
    }

    /** h3 has no VM and has promised nothing; its new agent takes it for armed until it has a list. */
    private static String firstStep() {
        Stage stage = Stage.of(3, 1, SelfFenceAction.REBOOT);
        stage.h(3).agent.restartPaused(8_000 * SimCell.MILLI);
        stage.run(30_000);
        stage.must(stage.cell.resets == 0, "I5", "h3 had promised nothing, and is reset");
        stage.must(stage.leaseLives(3), "I7", "h3 waits for a reset of which its keeper knows nothing");
        return stage.verdict();
    }

    /** Behind the end of its lease, and before its keeper would latch. */
    private static String firstStepArmed() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        stage.h(3).agent.restartPaused(6_100 * SimCell.MILLI);
        stage.run(9_000);
        stage.must(!stage.vmRunsOn(3), "I3", "the lease of h3 had ended, and lives again");
        return stage.verdict();
    }

    /**
     * There is room again long before the next agent begins: it has to go on with the incarnation that its VM runs in.
     */
    private static String unkeptIncarnation() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        SimHost host = stage.h(3);
        stage.isolate(3, 1);
        stage.must(stage.await(20_000, () -> !stage.vmRunsOn(3)), "I3", "its VM outlives the lease of h3");
        host.tmpfs.isFull = true;
        stage.isolate(3, -1);
        stage.must(stage.await(20_000, () -> stage.leaseLives(3)), "I7", "h3 is back, and has no lease");
        stage.run(500);
        host.tmpfs.isFull = false;
        stage.run(2_000);
        host.adopt(ANOTHER);
        stage.run(4_000);
        host.agent.stop();
        host.after(500 * SimCell.MILLI, host.agent::start);
        stage.run(15_000);
        stage.must(host.vms.isRunning(ANOTHER), "I5", "a healthy host loses its VM to a restart of its agent");
        return stage.verdict();
    }

    /** Until a complete list says that no VM is here, one may be: what the last process had promised stands. */
    private static String unlisted() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        SimHost host = stage.h(3);
        host.vms.libvirtHangs = true;
        host.agent.stop();
        host.agent.start();
        stage.await(12_000, () -> !host.keeper.isBounded());
        stage.isolate(3, 1);
        host.agent.stop();
        stage.run(16_000);
        stage.must(!stage.vmRunsOn(3), "I3", "nobody sees h3, and its VM runs on");
        stage.must(stage.await(30_000, () -> stage.isProven(3)), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }
}
