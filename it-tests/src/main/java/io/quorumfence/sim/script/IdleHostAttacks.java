package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.REBOOT;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.Profile;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import java.util.List;

/** Cells whose hooks enforce: an empty host is proven by time, and a start takes over from a proven host. */
final class IdleHostAttacks {
    private IdleHostAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("idle-dies-first", "an empty host dies, then a busy one", IdleHostAttacks::diesFirst),
                new Attack(
                        "idle-agent-returns", "a proven empty host restarts its agent", IdleHostAttacks::agentReturns),
                new Attack("idle-agents-all-stopped", "a VM is forced to start meanwhile", IdleHostAttacks::allStopped),
                new Attack(
                        "idle-claimer-dies",
                        "its claimer dies while its agent is stopped",
                        IdleHostAttacks::claimerDies),
                new Attack("hook-takes-over", "two hosts restart a dead host's VM at once", IdleHostAttacks::takeOver));
    }

    private static String diesFirst() {
        Stage stage = DefaultCell.enforcing(3, Profile.FAST, STOP_VMS).vmOn(1);
        for (int host : List.of(3, 1)) {
            stage.powerOff(host);
            DefaultCell.mustBeProven(stage, host, DefaultCell.FAST_BUDGET_MS);
            stage.run(1_000);
        }
        return stage.verdict();
    }

    /** It cannot read that it is proven. With a fresh lease at each restart it would keep the next suspect alive. */
    private static String agentReturns() {
        Stage stage = DefaultCell.enforcing(3, Profile.FAST, REBOOT).vmOn(1);
        stage.h(3).agent.stop();
        DefaultCell.mustBeProven(stage, 3, DefaultCell.FAST_BUDGET_MS);
        stage.run(1_000);
        stage.hangStorages(3, 1);
        stage.hangStorages(1, 1);
        stage.part(1, 2, 1);
        stage.part(3, 2, 1);
        stage.h(3).agent.start();
        stage.run(1_000);
        stage.must(!stage.leaseLives(3), "I1", "a proven incarnation has a lease again and acknowledges peers");
        // A beat that hung may land as h1 resets, and restarts the wait.
        DefaultCell.mustBeProven(stage, 1, 2 * DefaultCell.FAST_BUDGET_MS);
        stage.must(stage.h(3).boots == 1, "I5", "an empty host was reset");
        return stage.verdict();
    }

    private static String allStopped() {
        Stage stage = DefaultCell.enforcing(3, Profile.FAST, STOP_VMS);
        stage.cell.hosts().forEach(host -> host.agent.stop());
        stage.run(8_000);
        stage.h(1).adopt(Stage.VM);
        stage.cell.hosts().forEach(host -> host.agent.start());
        stage.run(5_000);
        stage.must(stage.vmRunsOn(1) && stage.leaseLives(1), "I5", "the restart of an unclaimed agent cost a VM");
        return stage.verdict();
    }

    private static String claimerDies() {
        Stage stage = DefaultCell.enforcing(2, Profile.FAST, STOP_VMS).vmOn(1);
        stage.h(2).agent.stop();
        stage.run(8_000);
        stage.powerOff(1);
        stage.h(2).agent.start();
        DefaultCell.mustBeProven(stage, 1, 2 * DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String takeOver() {
        Stage stage = DefaultCell.enforcing(3, Profile.FAST, STOP_VMS).vmOn(1);
        stage.powerOff(1);
        stage.run(4_000);
        ReplyCommand early = stage.ask(
                2,
                id -> new RequestObservation.StartAsked(
                        id, Stage.VM, false, 0, stage.h(2).nowNs()));
        stage.must(
                early instanceof ReplyCommand.ReplyRefused no && no.detail().matches(".*retry in (9|10) s"),
                "I2",
                "an early start is answered with " + early);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        stage.run(1_000);
        DefaultCell.start(stage, 2, Stage.VM);
        DefaultCell.start(stage, 3, Stage.VM);
        stage.run(3_000);
        stage.must(stage.vmRunsOn(2) != stage.vmRunsOn(3), "I7", "exactly one host should start the VM");
        return stage.verdict();
    }
}
