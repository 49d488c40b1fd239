package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Hosts that are back, and that a majority of the hosts hears: what one of these forgot or slept through ends them. */
final class HeardAttacks {
    private static final VmId ANOTHER = new VmId(new UUID(7, 8));
    private static final long BEAT_MS = 500;
    private static final long LOOK_NS = 20_000;

    private HeardAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("PROMISEYOUNG", "who promises has just begun, and heard the suspect", HeardAttacks::young),
                new Attack("PROMISEASLEEP", "who promises has slept, and heard the suspect", HeardAttacks::asleep),
                new Attack("ORPHANHEARD", "a peer's agent restarts under a dead host's claim", HeardAttacks::orphaned),
                new Attack("OUTAGE", "a host pauses, is claimed, and no storage answers", HeardAttacks::outage));
    }

    /** Rule 16: a promise whose age is below the suspicion time is none. */
    private static String young() {
        for (long ms = 0; ms < BEAT_MS; ms += BEAT_MS / 5) {
            Stage stage = claimed("MAILING");
            stage.hangStorages(2, 1); // asked for its promise, it waits for the record
            stage.run(300);
            stage.part(2, 3, -1);
            stage.run(1_000 + ms);
            stage.restartAgent(2, 100);
            stage.hangStorages(2, -1);
            String verdict = livesByItsPeer(stage);
            if (!verdict.isEmpty()) {
                return verdict;
            }
        }
        return "";
    }

    /** The same of one that was paused: the question is the first thing that it takes in. */
    private static String asleep() {
        Stage stage = claimed("MAILING");
        stage.part(2, 3, -1);
        stage.cell.faults.ioFloor(0, 0, BEAT_MS * SimCell.MILLI); // until h2 has heard h3 and read of the claim
        stage.await(2_000, () -> !stage.isSuspectedBy(3, 2) && knowsClaims(stage.h(2)));
        stage.cell.faults.ioFloor(0, 0, 0);
        for (int i = 0; i < 100_000 && !stage.workOn(3, 1).equals("PROMISING"); i++) {
            stage.cell.time.runUntil(stage.cell.time.nowNs() + LOOK_NS);
        }
        stage.h(2).agent.pause(2_300 * SimCell.MILLI, 0);
        return livesByItsPeer(stage);
    }

    private static boolean knowsClaims(SimHost host) {
        return !CoreView.of(Objects.requireNonNull(host.agent.state()))
                .known()
                .orElseThrow()
                .claims()
                .isEmpty();
    }

    /** Decision 0011: a claim that was opened since binds who has promised, over a restart of his agent, too. */
    private static String orphaned() {
        Stage stage = claimed("MAILING");
        stage.powerOff(1);
        stage.part(2, 3, -1);
        stage.run(1_000);
        stage.restartAgent(2, 100);
        stage.run(500);
        stage.hangStorages(2, 1); // or it would take the claim over, and back
        return livesByItsPeer(stage);
    }

    /** The first host claims the third, which is cut off. */
    private static Stage claimed(String until) {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        stage.cell.lock.hold(stage.h(1), stage.h(3).id);
        stage.slow(1, 0);
        stage.isolate(3, 1);
        if (!stage.await(8_000, () -> stage.workOn(3, 1).equals(until))) {
            throw new IllegalStateException("h1 does not get to " + until);
        }
        return stage;
    }

    private static String livesByItsPeer(Stage stage) {
        stage.run(15_000);
        stage.must(stage.vmRunsOn(3) && stage.leaseLives(3), "I5", "h3 is heard by two of three, and was fenced");
        return stage.verdict();
    }

    /** Every storage lost, all hosts see each other: nobody dies. */
    private static String outage() {
        String two = outage(2);
        return two.isEmpty() ? outage(3) : two;
    }

    private static String outage(int hosts) {
        Stage stage = Stage.of(hosts, 1, STOP_VMS).vmOn(1);
        stage.h(2).adopt(ANOTHER);
        stage.run(2_000);
        stage.cell.lock.hold(stage.h(1), stage.h(2).id);
        stage.h(2).agent.pause(3_000 * SimCell.MILLI, 0);
        stage.must(stage.await(5_000, () -> stage.workOn(2, 1).equals("CLIMBING")), "I7", "h1 does not claim h2");
        for (int host = 1; host <= hosts; host++) {
            stage.hangStorages(host, 1);
        }
        stage.run(25_000);
        stage.must(
                stage.leaseLives(1) && stage.leaseLives(2) && stage.cell.oracle.fences == 0,
                "I5",
                "all " + hosts + " hosts hear each other, and one was ended");
        return stage.verdict();
    }
}
