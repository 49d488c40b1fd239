package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Proof;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** h3 loses its power under default deadlines. No off is sent, so the record takes the claim and the proof only. */
final class PowerLossAttacks {
    private static final long FLIGHT_MS = 5_000;

    /** How many changes of the record a proof takes. */
    private static final Set<Long> CLAIM_THEN_PROOF = Set.of(2L);

    /** On very slow storage the BMC's proof can be ready before the claim is written, and the two share a change. */
    private static final Set<Long> PERHAPS_TOGETHER = Set.of(1L, 2L);

    private PowerLossAttacks() {}

    static List<Attack> all() {
        return Stream.of(
                        losses(),
                        PowerProofAttacks.all(),
                        DeviceTrustAttacks.all(),
                        OffPeerAttacks.all(),
                        SwitchOnAttacks.all())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Attack> losses() {
        return Stream.concat(
                        Stream.of(
                                withBmc(5, CLAIM_THEN_PROOF, 7_500),
                                withBmc(250, CLAIM_THEN_PROOF, 13_000),
                                withBmc(700, PERHAPS_TOGETHER, 30_000),
                                withoutBmc(5),
                                withoutBmc(700)),
                        Stream.of(
                                new Attack("loss-bmc-hangs", "its BMC dies with it", () -> bmcHangs(20)),
                                new Attack(
                                        "loss-bmc-times-out",
                                        "the same, with time left for an intent",
                                        () -> bmcHangs(17)),
                                new Attack("loss-on-between", "it boots between the statuses", () -> powerOn(false)),
                                new Attack("loss-on-after", "it boots while the proof is decided", () -> powerOn(true)),
                                new Attack(
                                        "loss-last-writes", "its last writes land late", PowerLossAttacks::lastWrites),
                                new Attack(
                                        "loss-stale-status",
                                        "an answer outlasts its reboot",
                                        PowerLossAttacks::staleStatus),
                                new Attack("loss-taken-over", "the claimer's agent ends", PowerLossAttacks::takenOver),
                                new Attack(
                                        "loss-late-claim",
                                        "the claimer finds the lease over before any status",
                                        PowerLossAttacks::lateClaim),
                                new Attack(
                                        "loss-unknown-device",
                                        "its device is that of a host that was always off",
                                        PowerLossAttacks::unknownDevice)))
                .toList();
    }

    private static Attack withBmc(long latencyMs, Set<Long> changes, long withinMs) {
        return new Attack("loss-bmc-" + latencyMs + "ms", "its BMC reports off; storage has that latency", () -> {
            Stage stage = stage(3, true, latencyMs);
            return mustTakeChanges(stage, changes, FencingMethod.POWER, withinMs);
        });
    }

    private static Attack withoutBmc(long latencyMs) {
        return new Attack("loss-no-bmc-" + latencyMs + "ms", "it has no BMC; storage has that latency", () -> {
            Stage stage = stage(3, false, latencyMs);
            return mustTakeChanges(
                    stage, CLAIM_THEN_PROOF, FencingMethod.TIME, takeoverMs(stage) + 500 + 20 * latencyMs);
        });
    }

    private static Stage stage(int hosts, boolean bmc, long latencyMs) {
        return stage(hosts, bmc, latencyMs, Duration.ofSeconds(20));
    }

    private static Stage stage(int hosts, boolean bmc, long latencyMs, Duration timeout) {
        Map<HostId, FenceLadder.Methods> methods = new HashMap<>();
        List<CellConfig> plain = Schedule.configs(hosts, 3, 1, Profile.NORMAL.deadlines(), STOP_VMS, hosts, true);
        for (HostId host : plain.get(0).hosts()) {
            methods.put(host, new FenceLadder.Methods(bmc, FenceLadder.Span.ALWAYS, FenceLadder.Span.ALWAYS));
        }
        FenceLadder ladder = new FenceLadder(methods, Duration.ofMillis(FLIGHT_MS), timeout).waitingForLease(true);
        Stage stage = new Stage(plain.stream().map(one -> one.climbing(ladder)).toList(), 42).vmOn(3);
        SlowStorageAttacks.slowDown(stage, latencyMs);
        return stage;
    }

    private static long takeoverMs(Stage stage) {
        return SimCell.takeoverNs(stage.h(3).config) / SimCell.MILLI;
    }

    private static String mustTakeChanges(Stage stage, Set<Long> expected, FencingMethod method, long withinMs) {
        long version = stage.record().version();
        stage.powerOff(3);
        DefaultCell.mustBeProven(stage, 3, withinMs);
        mustBeProvenBy(stage, method);
        long changes = stage.record().version() - version;
        stage.must(expected.contains(changes), "I7", "the proof took " + changes + " changes of the record");
        return stage.verdict();
    }

    private static void mustBeProvenBy(Stage stage, FencingMethod method) {
        FencingMethod used =
                stage.claimOn(3).flatMap(Claim::proof).map(Proof::rung).orElse(null);
        stage.must(used == method, "I7", "h3 is proven by " + used + " instead of " + method);
        stage.must(stage.cell.power.sent == 0, "I5", "an off was sent to a host that had lost its power");
    }

    /** The first status takes its whole timeout, after which an off would come too late. */
    private static String bmcHangs(int timeoutSeconds) {
        Stage stage = stage(3, true, 5, Duration.ofSeconds(timeoutSeconds));
        stage.cell.power.silent.add(stage.h(3).id);
        return mustTakeChanges(stage, CLAIM_THEN_PROOF, FencingMethod.TIME, takeoverMs(stage) + 600);
    }

    /** The device reports off long before the flight time is over. */
    private static String lastWrites() {
        Stage stage = stage(3, true, 5);
        stage.powerOff(3);
        stage.run(FLIGHT_MS);
        stage.must(!stage.isProven(3), "PROOF", "h3 is proven within the flight time of its last writes");
        DefaultCell.mustBeProven(stage, 3, 2_500);
        return stage.verdict();
    }

    /** Whichever of proof and join commits first, the new incarnation counts and is left alone. */
    private static String powerOn(boolean afterSecond) {
        Stage stage = stage(3, true, afterSecond ? 250 : 5);
        stage.powerOff(3);
        stage.must(stage.await(13_000, () -> afterSecond ? isProving(stage) : stage.isClaimed(3)), "I7", "no claim");
        stage.cell.bootFloorNs = (afterSecond ? 100 : 5_000) * SimCell.MILLI;
        stage.h(3).powerOn();
        stage.run(30_000);
        if (!afterSecond) {
            mustBeProvenBy(stage, FencingMethod.REBORN);
        }
        stage.must(stage.leaseLives(3) && !stage.isGone(3), "I7", "h3 has booted and does not count");
        return stage.verdict();
    }

    private static boolean isProving(Stage stage) {
        return stage.workOn(3, 1).equals("PROVING") || stage.workOn(3, 2).equals("PROVING");
    }

    /** An off from before a reboot arrives when h3's agent stalls, and would let the next status prove at once. */
    private static String staleStatus() {
        Stage stage = stage(3, true, 5);
        List<Runnable> held = stage.cell.power.heldLooks;
        stage.cell.power.holdsLooks = true;
        stage.powerOff(3);
        stage.must(stage.await(3_000, () -> held.size() == 2), "SCRIPT", "the peers do not ask the device");
        List<Runnable> stale = List.copyOf(held);
        stage.h(3).powerOn();
        stage.run(29_000); // the next periodic check, which would say on, comes after the claim
        stage.must(stage.leaseLives(3), "I7", "h3 does not rejoin");
        held.clear();
        stage.h(3).sshOpen = false;
        stage.h(3).agent.pause(30_000 * SimCell.MILLI, 0);
        stage.must(stage.await(6_000, () -> held.size() == 2), "SCRIPT", "the peers do not ask the device again");
        stale.forEach(Runnable::run);
        stage.run(FLIGHT_MS - 1_000);
        stage.powerOff(3);
        stage.run(FLIGHT_MS - 100);
        stage.must(!stage.isGone(3), "PROOF", "a status from before the reboot has shortened the flight time");
        DefaultCell.mustBeProven(stage, 3, takeoverMs(stage));
        return stage.verdict();
    }

    private static String takenOver() {
        Stage stage = stage(5, true, 5);
        long version = stage.record().version();
        stage.powerOff(3);
        stage.must(stage.await(5_000, () -> stage.isClaimed(3)), "I7", "no claim");
        SimHost claimer = stage.cell.host(stage.claimOn(3).orElseThrow().claimer());
        stage.run(200); // it has stored the record, so its next process hands the claim on
        stage.restartAgent(claimer.index + 1, 100);
        DefaultCell.mustBeProven(stage, 3, 9_000);
        mustBeProvenBy(stage, FencingMethod.POWER);
        long changes = stage.record().version() - version;
        stage.must(changes == 3, "I7", "claim, takeover and proof took " + changes + " changes of the record");
        return stage.verdict();
    }

    /** The device answers no query before the claim, and the survivors are parted until the lease is over. */
    private static String lateClaim() {
        Stage stage = stage(3, true, 5);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.part(1, 2, 1);
        long version = stage.record().version();
        stage.powerOff(3);
        stage.run(11_000);
        stage.cell.power.silent.clear();
        stage.part(1, 2, -1);
        DefaultCell.mustBeProven(stage, 3, 9_000);
        mustBeProvenBy(stage, FencingMethod.POWER);
        stage.must(stage.record().version() == version + 2, "I7", "an intent was recorded for a host that is off");
        return stage.verdict();
    }

    /** The survivors' agents are new, so the device has never reported on to them. h3 is only cut off. */
    private static String unknownDevice() {
        Stage stage = stage(4, true, 5);
        stage.powerOff(4);
        DefaultCell.mustBeProven(stage, 4, 8_000);
        stage.cell.power.wired.put(stage.h(3).id, stage.h(4).id);
        stage.cell.power.silent.add(stage.h(4).id);
        stage.restartAgent(1, 100);
        stage.run(4_000);
        stage.restartAgent(2, 100);
        stage.run(4_000);
        stage.cell.power.silent.clear();
        stage.h(3).sshOpen = false;
        stage.isolate(3, 1);
        DefaultCell.mustBeProven(stage, 3, takeoverMs(stage) + 2_000);
        mustBeProvenBy(stage, FencingMethod.TIME);
        return stage.verdict();
    }
}
