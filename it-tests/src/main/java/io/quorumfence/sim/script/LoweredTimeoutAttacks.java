package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.model.HostId;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Schedules for keepers that lower the watchdog's timeout as the lease ages, and publish the shorter terms. */
final class LoweredTimeoutAttacks {
    private static final long SOON_NS = 20 * SimCell.MILLI;
    private static final long SECOND = 1_000 * SimCell.MILLI;

    private LoweredTimeoutAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("lowered-proof", "a host loses power", LoweredTimeoutAttacks::proof),
                new Attack("lowered-dead-bmc", "its BMC dies with it", LoweredTimeoutAttacks::deadBmc),
                new Attack(
                        "lowered-slow-off",
                        "a host hangs, its watchdog fails, an off takes 6 s",
                        () -> hangs(0, 6_000)),
                new Attack("lowered-late-off", "the same with an off of 1.8 s, after 6 s", () -> hangs(6, 1_800)),
                new Attack("lowered-second-off", "the first off does nothing", LoweredTimeoutAttacks::secondOff),
                new Attack(
                        "outlived-off",
                        "SSH finds the VM alive past the deadline, and then the BMC answers",
                        LoweredTimeoutAttacks::outlived),
                new Attack("lowered-late-feed", "a keeper feeds late, and is killed", () -> feedsLate(false)),
                new Attack("lowered-both-killed", "its spare is killed with it", () -> feedsLate(true)),
                new Attack(
                        "lowered-slow-reset",
                        "the same keeper on a host whose margin allows for a long reset",
                        () -> feedsLate(stage(Profile.PATIENT, 1), 20, false)),
                new Attack("lowered-outage", "all is cut off for 8 s", () -> survives(LoweredTimeoutAttacks::outage)),
                new Attack(
                        "lowered-stall",
                        "a host stalls for 4 s",
                        () -> survives((stage, host) -> host.freeze(4 * SECOND, true))),
                new Attack(
                        "lowered-restart",
                        "a keeper and its spare are killed, and systemd starts another",
                        () -> survives(LoweredTimeoutAttacks::restart)));
    }

    private static Stage stage(Profile profile, int leastSeconds) {
        List<CellConfig> configs = Schedule.configs(3, 1, 1, profile.deadlines(), STOP_VMS, 3, false);
        return Stage.lowering(configs, 1, leastSeconds).vmOn(3);
    }

    private static String proof() {
        Stage stage = stage(Profile.NORMAL, 1);
        stage.h(3).powerOff("script");
        stage.must(stage.await(17_900, () -> stage.isProven(3)), "I7", "h3 is not proven by its shorter terms");
        return stage.verdict();
    }

    /** With the default times of fence devices, and this {@code ladder.power.after}. */
    private static Stage withBmc(int afterSeconds) {
        List<CellConfig> plain = Schedule.configs(3, 1, 1, Profile.NORMAL.deadlines(), STOP_VMS, 3, true);
        FenceLadder.Span span = new FenceLadder.Span(Duration.ofSeconds(afterSeconds), Duration.ZERO);
        Map<HostId, FenceLadder.Methods> methods = new HashMap<>();
        for (HostId host : plain.get(0).hosts()) {
            methods.put(host, new FenceLadder.Methods(true, FenceLadder.Span.ALWAYS, span));
        }
        FenceLadder ladder =
                new FenceLadder(methods, Duration.ofSeconds(5), Duration.ofSeconds(8)).waitingForLease(true);
        return Stage.lowering(plain.stream().map(one -> one.climbing(ladder)).toList(), 1, 1)
                .vmOn(3);
    }

    private static String deadBmc() {
        for (int afterSeconds : new int[] {0, 2, 6}) {
            Stage stage = withBmc(afterSeconds);
            stage.cell.power.silent.add(stage.h(3).id);
            stage.powerOff(3);
            DefaultCell.mustBeProven(stage, 3, 17_900);
            if (!stage.verdict().isEmpty()) {
                return stage.verdict();
            }
        }
        return "";
    }

    /** Outside of the failure model: only the fence device can end the VM. */
    private static Stage hung(int afterSeconds, boolean answersSsh) {
        Stage stage = withBmc(afterSeconds);
        stage.h(3).watchdogBroken = true;
        stage.h(3).vms.stuckOnKill = true;
        stage.h(3).sshOpen = answersSsh;
        stage.h(3).agent.pause(600 * SECOND, 0);
        return stage;
    }

    private static String mustBeOffWhenProven(Stage stage, long withinMs) {
        DefaultCell.mustBeProven(stage, 3, withinMs);
        stage.must(!stage.h(3).powered, "PROOF", "h3's fence device answers, and has not switched it off");
        return stage.verdict();
    }

    private static String hangs(int afterSeconds, int offMs) {
        Stage stage = hung(afterSeconds, false);
        stage.cell.power.stallNs = offMs * SimCell.MILLI;
        stage.cell.power.answerNs = SECOND;
        return mustBeOffWhenProven(stage, 24_900);
    }

    private static String secondOff() {
        Stage stage = hung(0, false);
        stage.cell.power.idle = 1;
        stage.must(stage.await(12_000, () -> stage.cell.power.sent > 0), "I7", "no off is sent");
        stage.cell.power.idle = 0;
        return mustBeOffWhenProven(stage, 14_000);
    }

    private static String outlived() {
        Stage stage = hung(0, true);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.run(30_000);
        stage.must(stage.isClaimed(3), "PROOF", "h3 is proven while a shell finds its VM alive");
        stage.cell.power.silent.clear();
        return mustBeOffWhenProven(stage, 40_000);
    }

    /** At each age of the lease, both accidents come at the last moment. The agent stops no VM. */
    private static String feedsLate(boolean withSpare) {
        for (int leastSeconds : new int[] {1, 3}) {
            for (int beforeEndMs = 20; beforeEndMs < 12_000; beforeEndMs += 990) {
                String verdict = feedsLate(stage(Profile.NORMAL, leastSeconds), beforeEndMs, withSpare);
                if (!verdict.isEmpty()) {
                    return verdict + " (" + beforeEndMs + " ms before the last feed, least " + leastSeconds + " s)";
                }
            }
        }
        return "";
    }

    private static String feedsLate(Stage stage, int beforeEndMs, boolean withSpare) {
        SimHost late = stage.h(3);
        late.agent.pause(600 * SECOND, 0);
        stage.isolate(3, 1);
        runUntil(stage, late.clock.trueAt(late.keeper.feedEndNs()) - beforeEndMs * SimCell.MILLI);
        late.keeper.stop(true);
        runUntil(stage, late.keeper.resetDueNs() - SOON_NS);
        late.keeper.resume();
        runUntil(stage, late.keeper.resetDueNs() - SOON_NS);
        late.keeper.kill(withSpare);
        stage.await(30_000, () -> stage.cell.resets > 0);
        stage.run(withSpare ? 900 : 2_900);
        stage.must(!stage.isProven(3), "I1", "h3 is proven too soon after its reset");
        stage.must(stage.await(30_000, () -> stage.isProven(3)), "I7", "h3 promised its end, and is not proven");
        return stage.verdict();
    }

    private static void runUntil(Stage stage, long trueNs) {
        stage.run(Math.max(0, trueNs - stage.cell.time.nowNs()) / SimCell.MILLI);
    }

    private static void outage(Stage stage, SimHost host) {
        stage.isolate(3, 1);
        stage.run(8_000);
        stage.isolate(3, -1);
    }

    private static void restart(Stage stage, SimHost host) {
        host.keeper.kill(true);
        stage.run(1_000);
        host.keeper.resume();
    }

    /** Wherever in the beat the fault begins. */
    private static String survives(BiConsumer<Stage, SimHost> fault) {
        for (int phaseMs = 0; phaseMs < 1_000; phaseMs += 125) {
            Stage stage = stage(Profile.NORMAL, 1);
            stage.run(phaseMs);
            fault.accept(stage, stage.h(3));
            stage.run(20_000);
            stage.must(stage.cell.resets == 0 && stage.vmRunsOn(3) && !stage.isProven(3), "I5", "h3 was lost");
            if (!stage.verdict().isEmpty()) {
                return stage.verdict();
            }
        }
        return "";
    }
}
