package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.LOG_ONLY;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.world.SimCoordinator;
import io.quorumfence.sim.world.SimOperators;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Hosts that fail after each other or together, under the default storm limit. */
final class SecondFailureAttacks {
    private SecondFailureAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "confirmed-after-ssh-gave-up",
                        "the ladder's time for SSH ends before the lease",
                        SecondFailureAttacks::sshGaveUp),
                new Attack(
                        "confirmed-in-a-large-cell",
                        "asking each sibling for SSH takes longer than the command waits",
                        SecondFailureAttacks::largeCell),
                new Attack(
                        "removed-host-still-answers",
                        "its last beat lists a VM that it lost with its power",
                        SecondFailureAttacks::removed),
                new Attack(
                        "fenced-host-rejoins-first",
                        "a host fenced over SSH rejoins before its VM got a permit",
                        SecondFailureAttacks::rejoinsFirst),
                new Attack(
                        "second-after-reboot",
                        "a host dies after another has come back",
                        SecondFailureAttacks::afterReboot),
                new Attack(
                        "second-beside-maintenance",
                        "a host dies while an empty one is off",
                        SecondFailureAttacks::maintenance),
                new Attack(
                        "second-during-proof",
                        "the only promiser dies before time proves",
                        SecondFailureAttacks::duringProof),
                new Attack("storm-spares-log-only", "two log-only hosts are cut off", SecondFailureAttacks::logOnly),
                new Attack(
                        "storm-limits-power", "two hosts with fence devices are cut off", SecondFailureAttacks::power),
                new Attack(
                        "blackout-one-returns",
                        "the others are confirmed dead one by one",
                        SecondFailureAttacks::blackout),
                new Attack(
                        "spare-confirmed-late", "a dead spare blocks the next failover", SecondFailureAttacks::spare),
                new Attack("lock-holder-stuck", "the lock's holder never claims", SecondFailureAttacks::stuckLock));
    }

    private static void dies(Stage stage, int host) {
        stage.powerOff(host);
        DefaultCell.mustBeProven(stage, host, DefaultCell.FAST_BUDGET_MS);
    }

    private static String afterReboot() {
        Stage stage = DefaultCell.withVms(DefaultCell.withSsh(3, STOP_VMS), 1, 2);
        stage.isolate(1, 1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        stage.powerOff(1);
        stage.isolate(1, -1);
        stage.h(1).powerOn();
        stage.must(stage.await(20_000, () -> stage.leaseLives(1)), "SCRIPT", "h1 does not come back");
        stage.run(3_000);
        dies(stage, 2);
        return stage.verdict();
    }

    private static String maintenance() {
        Stage stage = DefaultCell.withSsh(4, STOP_VMS).vmOn(1);
        stage.powerOff(4);
        stage.run(3_000);
        dies(stage, 1);
        return stage.verdict();
    }

    private static String duringProof() {
        Stage stage = DefaultCell.withVms(DefaultCell.withSsh(3, STOP_VMS), 1, 2, 3);
        stage.powerOff(3);
        stage.run(8_000);
        int promiser = stage.workOn(3, 1).equals("CLIMBING") ? 2 : 1;
        stage.powerOff(promiser);
        DefaultCell.mustBeProven(stage, promiser, 2 * DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String logOnly() {
        Stage stage = DefaultCell.withVms(DefaultCell.withSsh(5, LOG_ONLY), 4, 5);
        stage.isolate(4, 1);
        stage.run(3_000);
        stage.isolate(5, 1);
        stage.must(
                stage.await(12_000, () -> DefaultCell.alerts(stage, 1, "storm-guard")),
                "I6",
                "the storm guard raises no alert");
        stage.must(
                !stage.await(10_000, () -> !DefaultCell.alerts(stage, 1, "storm-guard")),
                "ALERT",
                "the storm guard's alert flaps");
        stage.must(!stage.h(5).vms.isEmpty(), "I6", "a second running host was fenced");
        stage.isolate(5, -1);
        stage.run(3_000);
        stage.must(!DefaultCell.alerts(stage, 1, "storm-guard"), "ALERT", "the alert outlasts the outage");
        return stage.verdict();
    }

    private static String power() {
        Stage stage =
                PowerAttacks.powered(DefaultCell.configs(5, Profile.FAST, STOP_VMS, false), Duration.ofSeconds(1));
        DefaultCell.withVms(stage, 4, 5).isolate(4, 1);
        DefaultCell.mustBeProven(stage, 4, DefaultCell.FAST_BUDGET_MS);
        stage.isolate(5, 1);
        DefaultCell.mustBeProven(stage, 5, DefaultCell.FAST_BUDGET_MS);
        stage.must(!stage.h(4).powered && stage.h(5).powered, "I6", "exactly the first host should be powered off");
        return stage.verdict();
    }

    private static String blackout() {
        Stage stage = DefaultCell.withSsh(4, STOP_VMS).vmOn(1);
        IntStream.rangeClosed(1, 4).forEach(stage::powerOff);
        stage.h(4).powerOn();
        stage.run(25_000);
        stage.must(stage.record().claims().isEmpty(), "I5", "one host of four claims without an operator");
        IntStream.rangeClosed(1, 2).forEach(host -> confirm(stage, 4, host));
        return stage.verdict();
    }

    private static String spare() {
        Stage stage = DefaultCell.withSsh(3, STOP_VMS).vmOn(1);
        stage.powerOff(3);
        stage.run(20_000);
        stage.powerOff(1);
        stage.run(20_000);
        stage.must(!stage.isProven(3), "I1", "time proves an empty host that has no hook");
        confirm(stage, 2, 3);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }

    private static String sshGaveUp() {
        FenceLadder.Methods methods = new FenceLadder.Methods(
                false, new FenceLadder.Span(Duration.ZERO, Duration.ofSeconds(1)), FenceLadder.Span.ALWAYS);
        FenceLadder ladder = new FenceLadder(
                        Map.of(new HostId("h1"), methods), Duration.ofSeconds(1), Duration.ofSeconds(8))
                .waitingForLease(true);
        Stage stage = new Stage(
                DefaultCell.configs(3, Profile.FAST, STOP_VMS, true).stream()
                        .map(one -> one.climbing(ladder))
                        .toList(),
                42);
        stage.powerOff(1);
        stage.cell.lock.hold(stage.h(2), stage.h(1).id);
        stage.h(3).agent.stop();
        stage.run(20_000);
        stage.h(3).agent.start(); // its promise is young, so the lease seems to run when the ladder begins
        stage.run(20_000);
        return confirmedEverywhere(stage);
    }

    private static String largeCell() {
        Stage stage = DefaultCell.withSsh(24, STOP_VMS);
        stage.powerOff(1);
        stage.run(12_000);
        return confirmedEverywhere(stage);
    }

    private static String confirmedEverywhere(Stage stage) {
        stage.must(!stage.isProven(1), "SCRIPT", "h1 is proven without an operator");
        new SimOperators(stage.cell).confirmDead(stage.h(1), false, false);
        DefaultCell.mustBeProven(stage, 1, 10_000);
        return stage.verdict();
    }

    /** The next agent has never seen the VM, so it cannot tell its end from a start that hangs. */
    private static String rejoinsFirst() {
        Stage stage = DefaultCell.withSsh(3, SelfFenceAction.LOG_ONLY);
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 2, 1), "SCRIPT", "the VM may not start");
        stage.vmOn(1).h(1).agent.stop();
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        stage.h(1).agent.start();
        stage.run(5_000);
        stage.must(PermitAttacks.saysAbsent(stage, 1), "I7", "the fenced VM keeps its permit on h1");
        return stage.verdict();
    }

    private static String removed() {
        Stage stage = DefaultCell.withSsh(3, STOP_VMS).vmOn(1);
        stage.powerOff(1);
        stage.run(2 * DefaultCell.FAST_BUDGET_MS);
        stage.ask(
                2,
                id -> new RequestObservation.MemberAsked(
                        id, "coordinator", stage.h(1).id, false, true, "operator", "dead"));
        stage.h(1).powerOn();
        stage.run(5_000);
        stage.must(stage.isGone(1), "SCRIPT", "h1 has not left");
        List<Long> permits = new ArrayList<>();
        new SimCoordinator(stage.cell, 60_000, 0)
                .ask("later", new StartQuestion(Stage.VM, stage.h(2).id, stage.h(3).id, List.of(), null), permits::add);
        stage.must(
                stage.await(5_000, () -> !permits.isEmpty()), "I7", "the last beat of a removed host blocks a start");
        return stage.verdict();
    }

    private static void confirm(Stage stage, int agent, int host) {
        boolean taken = OperatorAttacks.told(stage, agent, host, OperatorAttacks.incarnation(stage, host), false);
        stage.must(taken, "I7", "the confirmation of h" + host + " is refused");
        DefaultCell.mustBeProven(stage, host, 8_000);
    }

    private static String stuckLock() {
        Stage stage = DefaultCell.withSsh(3, STOP_VMS).vmOn(3);
        stage.cell.lock.hold(stage.h(3), stage.h(3).id);
        stage.isolate(3, 1);
        DefaultCell.mustBeProven(stage, 3, DefaultCell.FAST_BUDGET_MS);
        return stage.verdict();
    }
}
