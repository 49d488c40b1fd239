package io.quorumfence.sim.script;

import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import java.util.List;
import java.util.function.Predicate;

/** A host dies, and the storage stalls until after its watchdog deadline, as a Ceph on the hosts does. */
final class LateBeatAttacks {
    private static final long STALL_MS = 28_000;

    private LateBeatAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "late-beat",
                        "the survivors first read a dead host's last beat after a stall; SSH cannot reach it",
                        LateBeatAttacks::lateBeat),
                new Attack(
                        "late-beat-lives",
                        "a host that is cut off from the network goes on beating while its peers' storage stalls",
                        LateBeatAttacks::lateBeatOfLivingHost),
                new Attack(
                        "stall-after-suspicion",
                        "the survivors' storage stalls just after one of them suspects a dead host",
                        () -> stallAfter(stage -> stage.isSuspectedBy(1, 2) || stage.isSuspectedBy(1, 3))),
                new Attack(
                        "stall-after-claim",
                        "the survivors' storage stalls just after one of them has claimed a dead host",
                        () -> stallAfter(stage -> stage.isClaimed(1))));
    }

    private static Stage cell(boolean shells) {
        return Stage.of(3, 1, SelfFenceAction.STOP_VMS, Profile.NORMAL.deadlines(), shells)
                .vmOn(1);
    }

    private static void stallSurvivors(Stage stage, int by) {
        stage.hangStorages(2, by);
        stage.hangStorages(3, by);
    }

    private static String lateBeat() {
        Stage stage = cell(true);
        stallSurvivors(stage, 1);
        stage.run(1_500);
        stage.powerOff(1);
        stage.run(STALL_MS);
        stallSurvivors(stage, -1);
        stage.must(stage.await(1_400, () -> stage.isProven(1)), "I7", "the stall has put off the proof of h1");
        return stage.verdict();
    }

    private static String stallAfter(Predicate<Stage> step) {
        Stage stage = cell(true);
        stage.powerOff(1);
        stage.must(stage.await(10_000, () -> step.test(stage)), "I7", "the survivors do not begin to fence h1");
        stallSurvivors(stage, 1);
        stage.run(STALL_MS);
        stallSurvivors(stage, -1);
        stage.must(stage.await(2_000, () -> stage.isProven(1)), "I7", "the stall has put off the proof of h1");
        return stage.verdict();
    }

    /** Its last request is 28 s older than its last beat, which renews a lease that the oracle sees it use. */
    private static String lateBeatOfLivingHost() {
        Stage stage = cell(false);
        stallSurvivors(stage, 1);
        stage.cell.cutAll(stage.h(1), 1);
        stage.run(STALL_MS);
        stage.hangStorages(1, 1);
        stage.run(500);
        stallSurvivors(stage, -1);
        stage.must(stage.await(30_000, () -> stage.isProven(1)), "I7", "h1 is not proven");
        return stage.verdict();
    }
}
