package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.LOG_ONLY;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.sim.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * h1 sees its suspect h3 for a moment while it cannot take its claim back, for h2's shell may be out. Whoever agreed to
 * that claim has not been asked since the sign, so each fencing method has to wait for a new one (decision 0081).
 */
final class FlickerAttacks {
    private FlickerAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("SIBLING-FLICKER", "the suspect is seen, and silent again", FlickerAttacks::shell),
                new Attack("POWER-FLICKER", "the same, and it has a fence device", FlickerAttacks::power),
                new Attack("WORD-FLICKER", "the same, and an operator calls it dead", FlickerAttacks::word));
    }

    private static String shell() {
        Stage stage = stage(false);
        FenceToken old = flicker(stage);
        int sent = stage.cell.ssh.sentBy(stage.h(1));
        return underANewClaim(stage, old, "a shell", () -> stage.cell.ssh.sentBy(stage.h(1)) > sent);
    }

    private static String power() {
        Stage stage = stage(true);
        return underANewClaim(stage, flicker(stage), "an off", () -> stage.cell.power.sent > 0);
    }

    private static String word() {
        Stage stage = stage(false);
        FenceToken old = flicker(stage);
        stage.powerOff(3);
        stage.await(5_000, () -> stage.isSuspectedBy(3, 1));
        Incarnation incarnation = OperatorAttacks.incarnation(stage, 3);
        stage.must(OperatorAttacks.told(stage, 1, 3, incarnation, false), "SCRIPT", "h1 does not take the word");
        return underANewClaim(stage, old, "a proof", () -> stage.isProven(3));
    }

    /** h3 promises no end, so time proves nothing, and no shell reaches it. */
    private static Stage stage(boolean powered) {
        List<CellConfig> all = new ArrayList<>(Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 3, true));
        all.set(2, all.get(2).under(Profile.FAST.deadlines(), LOG_ONLY, WatchdogKind.DEVICE));
        Stage stage = powered ? PowerAttacks.powered(all, Duration.ofSeconds(1)) : new Stage(all, 42);
        stage.vmOn(3);
        stage.cell.ssh.cut(stage.h(1), stage.h(3), true);
        stage.cell.ssh.cut(stage.h(2), stage.h(3), true);
        stage.cell.lock.hold(stage.h(1), stage.h(3).id);
        return stage;
    }

    /** Gives the token of the claim from before the sign. */
    private static FenceToken flicker(Stage stage) {
        stage.isolate(3, 1);
        stage.must(stage.await(13_000, () -> stage.cell.ssh.sentBy(stage.h(2)) > 0), "I7", "nobody asks h2");
        stage.restartAgent(2, 25);
        stage.part(1, 3, -1);
        stage.must(stage.await(3_000, () -> !stage.isSuspectedBy(3, 1)), "I5", "h1 hears h3, and suspects it");
        stage.part(1, 3, 1);
        return token(stage);
    }

    private static String underANewClaim(Stage stage, FenceToken old, String act, BooleanSupplier isDone) {
        stage.must(stage.await(40_000, isDone), "I7", "h3 stays silent, and it never comes to " + act);
        stage.must(!token(stage).equals(old), "I5", "h1 has seen h3, and its claim of before leads to " + act);
        return stage.verdict();
    }

    private static FenceToken token(Stage stage) {
        return stage.claimOn(3).map(Claim::token).orElseThrow();
    }
}
