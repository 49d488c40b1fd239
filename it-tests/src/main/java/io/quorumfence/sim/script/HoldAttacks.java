package io.quorumfence.sim.script;

import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOperators;
import java.util.List;

/** An operator puts the cell on hold for network work (rule 24). */
final class HoldAttacks {
    private static final long HOLD_MS = 60_000;

    private HoldAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("hold-outage", "the ports return one by one while SSH fences early", HoldAttacks::outage),
                new Attack("hold-death", "a host dies on hold", HoldAttacks::death),
                new Attack("hold-confirmed-dead", "an operator confirms such a host dead", HoldAttacks::confirmed),
                new Attack("hold-missed-release", "a host is cut off at the release", () -> missesRelease(held())),
                new Attack("hold-released", "a failed storage keeps a beat with the hold", HoldAttacks::released),
                new Attack("hold-old-promise", "a peer last heard the host on hold", HoldAttacks::oldPromise),
                new Attack("hold-unpublished", "only the peers' last agents heard of it", HoldAttacks::unpublished),
                new Attack("hold-stand-in", "the stand-in speaks last", HoldAttacks::standIn),
                new Attack("hold-stalled-agent", "a new agent stalls and misses the release", HoldAttacks::stalled),
                new Attack("hold-restart", "an agent restarts in the outage", HoldAttacks::restart),
                new Attack("hold-reboot", "a host boots during the hold", HoldAttacks::reboot),
                new Attack("hold-early-release", "a host that depends on the hold is released", HoldAttacks::early));
    }

    private static Stage cell() {
        return new Stage(
                        Schedule.configs(3, 3, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, 3, true),
                        42,
                        true)
                .vmOn(1);
    }

    private static Stage held() {
        Stage stage = cell();
        hold(stage, HOLD_MS, 1, 2, 3);
        return stage;
    }

    private static void hold(Stage stage, long forMs, int... hosts) {
        for (int host : hosts) {
            stage.ask(host, id -> new RequestObservation.HoldAsked(id, forMs, "operator"));
        }
        stage.run(1_000);
    }

    private static String keepsVm(Stage stage, long forMs) {
        stage.run(forMs);
        stage.must(stage.vmRunsOn(1) && stage.cell.resets == 0, "STOP", "the VM was stopped during the hold");
        return stage.verdict();
    }

    private static String outage() {
        Stage stage = held();
        stage.must(DefaultCell.alerts(stage, 1, "failover-suspended"), "ALERT", "h1 does not show its hold");
        List.of(1, 2, 3).forEach(host -> stage.isolate(host, 1));
        for (int host : List.of(3, 2, 1)) {
            stage.run(15_000);
            stage.must(!DefaultCell.alerts(stage, 1, "lease-nearly-used"), "ALERT", "h1 warns of its lease's end");
            stage.isolate(host, -1);
        }
        stage.run(15_000);
        stage.must(stage.record().claims().isEmpty(), "I5", "a host was claimed during the hold");
        stage.must(!DefaultCell.alerts(stage, 1, "failover-suspended"), "ALERT", "the hold does not expire");
        return keepsVm(stage, 0);
    }

    /** The stand-in of h1 needs that of h2 for a majority. */
    private static String stalled() {
        Stage stage = held();
        stage.h(2).agent.pause(30_000 * SimCell.MILLI, 0);
        hold(stage, 0, 1, 3);
        stage.powerOff(3);
        stage.h(1).agent.stop();
        return keepsVm(stage, 15_000);
    }

    private static String death() {
        Stage stage = held();
        stage.run(20_000);
        stage.powerOff(1);
        stage.run(HOLD_MS - 22_000);
        stage.must(stage.claimOn(1).isEmpty(), "I5", "h1 was claimed during the hold");
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String confirmed() {
        Stage stage = held();
        stage.powerOff(1);
        stage.run(5_000);
        new SimOperators(stage.cell).confirmDead(stage.h(1), false, false);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String missesRelease(Stage stage) {
        stage.isolate(1, 1);
        hold(stage, 0, 2, 3);
        stage.run(HOLD_MS - 10_000);
        stage.must(stage.vmRunsOn(1), "STOP", "the VM was stopped during the hold");
        stage.h(1).sshOpen = false;
        DefaultCell.mustBeProven(stage, 1, 10_000 + DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String released() {
        Stage stage = held();
        stage.hang(1, 0, 1);
        hold(stage, 0, 1, 2, 3);
        stage.h(1).sshOpen = false;
        stage.isolate(1, 1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    /** Only SSH can prove h1, and h3 promises with terms that are long superseded. */
    private static String oldPromise() {
        Stage stage = DefaultCell.withSsh(3, SelfFenceAction.LOG_ONLY).vmOn(1);
        hold(stage, HOLD_MS, 1, 2, 3);
        stage.part(1, 3, 1);
        hold(stage, 0, 1, 2, 3);
        stage.cell.lock.hold(stage.h(2), stage.h(1).id);
        stage.isolate(1, 1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String unpublished() {
        Stage stage = cell();
        stage.h(1).sshOpen = false;
        stage.hangStorages(1, 1);
        hold(stage, HOLD_MS, 1);
        stage.isolate(1, 1);
        stage.restartAgent(2, 100);
        stage.restartAgent(3, 100);
        DefaultCell.mustBeProven(stage, 1, 2 * DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String standIn() {
        Stage stage = held();
        stage.h(1).agent.stop();
        stage.run(2_000);
        return missesRelease(stage);
    }

    private static String restart() {
        Stage stage = held();
        stage.restartAgent(1, 500);
        stage.run(2_000);
        stage.isolate(1, 1);
        stage.restartAgent(1, 500);
        return missesRelease(stage);
    }

    private static String reboot() {
        Stage stage = held();
        stage.powerOff(1);
        stage.h(1).powerOn();
        stage.run(6_000);
        stage.vmOn(1).isolate(1, 1);
        return keepsVm(stage, 30_000);
    }

    private static String early() {
        Stage stage = held();
        stage.hangStorages(1, 1);
        stage.part(1, 2, 1);
        stage.part(1, 3, 1);
        stage.run(10_000);
        hold(stage, 0, 1, 2, 3);
        return keepsVm(stage, 15_000);
    }
}
