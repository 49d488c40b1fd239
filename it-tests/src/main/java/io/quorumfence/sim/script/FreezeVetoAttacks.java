package io.quorumfence.sim.script;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.script.InstalledCell.With;
import java.util.List;

/** A majority acknowledges a frozen host, while one peer answers FENCED (rule 25). */
final class FreezeVetoAttacks {
    private FreezeVetoAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "freeze-confirmed-dead",
                        "a stand-in acknowledges a host that was confirmed dead",
                        () -> besideStandIn(false)),
                new Attack(
                        "freeze-confirmer-away",
                        "the same, and the confirmer's agent is away too",
                        () -> besideStandIn(true)),
                new Attack(
                        "freeze-confirmed-unread",
                        "agents that have not read the confirmation acknowledge the host",
                        FreezeVetoAttacks::unread),
                InstalledCell.attack(
                        "freeze-withdrawn-claim",
                        "a stand-in keeps its promise for a withdrawn claim",
                        3,
                        FreezeVetoAttacks::withdrawn,
                        With.FREEZE));
    }

    /** h3 has no agent and makes no promise. When h1 is back, h3's stand-in acknowledges it, and h2 answers FENCED. */
    private static String besideStandIn(boolean isConfirmerAway) {
        Stage stage = FreezeAttacks.cell(3, 1, 2, 3);
        stage.h(3).standIn.withholdsVote = true;
        stage.h(3).agent.stop();
        stage.run(10_000);
        FreezeAttacks.freeze(stage, 1);
        confirmFrozen(stage);
        if (isConfirmerAway) {
            stage.run(2_000);
            stage.h(2).agent.stop();
            stage.run(5_000);
        }
        return staysFrozen(stage);
    }

    /** h3, h4 and h5 renew their leases among themselves, and reach neither h2 nor a storage. */
    private static String unread() {
        Stage stage = FreezeAttacks.cell(5, 1, 2, 3, 4, 5);
        for (int host : List.of(3, 4, 5)) {
            stage.hangStorages(host, 1);
            stage.part(2, host, 1);
        }
        FreezeAttacks.freeze(stage, 1);
        confirmFrozen(stage);
        return staysFrozen(stage);
    }

    /** h2 is asked directly, so that the oracle does not excuse what follows as a wrong confirmation. */
    private static void confirmFrozen(Stage stage) {
        stage.run(20_000);
        stage.must(!stage.isProven(1), "SCRIPT", "h1 is proven without the confirmation");
        Incarnation frozen = stage.record().host(stage.h(1).id).orElseThrow().incarnation();
        stage.ask(
                2,
                id -> new RequestObservation.ConfirmDeadAsked(
                        id, "coordinator", "operator", "no ping", stage.h(1).id, frozen, false));
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS);
        stage.h(2).adopt(DefaultCell.vmOf(1));
    }

    private static String staysFrozen(Stage stage) {
        stage.isolate(1, -1);
        stage.run(60_000);
        return FreezeAttacks.isReset(stage, 1);
    }

    /** h2 loses its storages after h3's stand-in has promised, and gives up its claim on h1. Then h1's port returns. */
    private static void withdrawn(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.h(3).agent.stop();
        cell.run(10_000);
        stage.isolate(1, 1);
        stage.must(stage.await(20_000, () -> stage.workOn(1, 2).equals("CLIMBING")), "SCRIPT", "h2 gets no promise");
        stage.hangStorages(2, 1);
        cell.run(30_000);
        stage.must(stage.h(1).freezer.isClosed() && !stage.isProven(1), "SCRIPT", "h1 does not outlive the claim");
        stage.isolate(1, -1);
        cell.run(5_000);
        stage.must(!stage.h(1).freezer.isClosed(), "STOP", "h1 stays frozen");
        stage.hangStorages(2, -1);
        cell.mustKeepVms(90_000, 1, 2, 3);
    }
}
