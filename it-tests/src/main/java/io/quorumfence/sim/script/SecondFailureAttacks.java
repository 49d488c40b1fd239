package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.LOG_ONLY;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.Profile;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Hosts that fail after each other or together, under the default storm limit. */
final class SecondFailureAttacks {
    private SecondFailureAttacks() {}

    static List<Attack> all() {
        return List.of(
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

    private static void confirm(Stage stage, int agent, int host) {
        boolean taken = OperatorAttacks.told(stage, agent, host, OperatorAttacks.life(stage, host), false);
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
