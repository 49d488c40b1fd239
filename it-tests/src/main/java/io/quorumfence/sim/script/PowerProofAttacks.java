package io.quorumfence.sim.script;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.GuideSettings;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOperators;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** h1 fails in an installed cell with BMCs, beside absent peers, a hold, or the power intent of an absent peer. */
final class PowerProofAttacks {
    /** From the power loss until the VM runs again. */
    private static final long FAST_MS = 4_500;
    /** On hold, the device has to report off for 21 s, and is asked every 3 s. */
    private static final long ON_HOLD_MS = FAST_MS + 24_000;

    private PowerProofAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("off-alone", "h1 loses its power", 3, cell -> lose(cell, 1, FAST_MS)),
                attack("loss-one-change", "the same on slow storage", 3, PowerProofAttacks::oneChange),
                attack("loss-few-rounds", "nothing else delays proof and permit", 3, PowerProofAttacks::fewRounds),
                attack("off-but-beats", "the BMC is wrong, and only slow storage is left", 4, PowerProofAttacks::beats),
                attack("loss-batch", "90 permits are asked for at once", 3, PowerProofAttacks::batch),
                attack("off-two-of-three", "two hosts lose their power", 3, cell -> lose(cell, 2, FAST_MS)),
                attack("off-three-of-five", "both survivors are unfit", 5, cell -> lose(cell, 3, FAST_MS)),
                attack("off-five-of-six", "all that would ask h1's BMC die too", 6, cell -> lose(cell, 5, 2 * FAST_MS)),
                attack("off-agent-away", "h3 has no agent", 3, PowerProofAttacks::agentAway),
                attack("off-on-hold", "the cell is on hold", 3, PowerProofAttacks::onHold),
                attack("off-later-on-hold", "h1 is cut off long before it goes off", 3, PowerProofAttacks::laterOnHold),
                attack("off-but-seen", "the BMC is wrong, and one peer hears h1", 4, PowerProofAttacks::seen),
                InstalledCell.attack(
                        "off-only-once",
                        "the device fails before its second status, on hold",
                        3,
                        PowerProofAttacks::onlyOnce,
                        InstalledCell.With.BMC,
                        InstalledCell.With.LONG_GAP),
                attack("intent-holder-away", "the holder's agent ends after its off", 3, PowerProofAttacks::holderAway),
                attack("intent-holder-dead", "the holder dies, and no BMC answers", 5, PowerProofAttacks::holderDead),
                attack(
                        "intent-late-off",
                        "the off lands after the proof and a new boot",
                        5,
                        PowerProofAttacks::lateOff),
                orphan("orphan-intent", 15, true, FencingMethod.TIME),
                orphan("orphan-intent-confirmed", 15, true, FencingMethod.OPERATOR),
                orphan("orphan-intent-before", 2, true, FencingMethod.TIME),
                orphan("orphan-intent-after", 40, true, FencingMethod.OPERATOR),
                orphan("orphan-intent-no-bmc", 15, false, FencingMethod.TIME));
    }

    private static Attack attack(String name, String what, int hosts, Consumer<InstalledCell> script) {
        return InstalledCell.attack(name, what, hosts, script, InstalledCell.With.BMC);
    }

    /** The first hosts lose their power together. */
    private static void lose(InstalledCell cell, int hosts, long withinMs) {
        IntStream.rangeClosed(1, hosts).forEach(cell.stage::powerOff);
        long fromNs = cell.stage.cell.time.nowNs();
        for (int host = 1; host <= hosts; host++) {
            cell.mustMove(host, withinMs - (cell.stage.cell.time.nowNs() - fromNs) / SimCell.MILLI);
        }
        cell.stage.must(cell.stage.cell.power.sent == 0, "I5", "an off was sent");
    }

    /** Both statuses are in before h1 is a suspect. */
    private static void oneChange(InstalledCell cell) {
        Stage stage = cell.stage;
        SlowStorageAttacks.slowDown(stage, 250);
        long version = stage.record().version();
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, 9_000);
        stage.must(stage.record().version() == version + 1, "I7", "claim and proof took more than one change");
        cell.mustMove(1, 6_000); // the destination may first have to finish its own attempt to claim h1
    }

    /** A round takes 750 ms. The proof needs one, and the permit two. */
    private static void fewRounds(InstalledCell cell) {
        Stage stage = cell.stage;
        SlowStorageAttacks.slowDown(stage, 250);
        stage.powerOff(1);
        stage.must(
                stage.await(6_000, () -> stage.isSuspectedBy(1, 2) && stage.isSuspectedBy(1, 3)), "I7", "no suspicion");
        // A beat that lands after the power loss can leave no time to prepare the ballot.
        DefaultCell.mustBeProven(stage, 1, stage.cell.lateBeatNs > 0 ? 2_150 : 1_400);
        cell.mustMove(1, 2_400);
    }

    /** h1's entry names the BMC of h4, which is off. */
    private static void beats(InstalledCell cell) {
        cell.stage.powerOff(4);
        cell.mustMove(4, FAST_MS);
        SlowStorageAttacks.slowDown(cell.stage, 250);
        cell.stage.cell.power.wired.put(cell.h(1).id, cell.h(4).id);
        cell.stage.cell.power.isChecked = false;
        cell.stage.part(1, 2, 1);
        cell.stage.part(1, 3, 1);
        cell.stage.must(
                !cell.stage.await(60_000, () -> cell.stage.isSuspectedBy(1, 2) || cell.stage.isSuspectedBy(1, 3)),
                "I5",
                "h1 is suspected although it beats");
        cell.mustKeepVms(1_000, 1, 2, 3);
    }

    /** h2 has just decided a permit, so it needs no phase 1 during which the requests could gather. */
    private static void batch(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.powerOff(1);
        cell.mustMove(1, 9_000);
        cell.run(1_000);
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        IntFunction<GrantAsked> grant = i -> new GrantAsked(
                new ReplyId(-i),
                "qf-recovery:c9:" + i + ":d",
                DefaultCell.vmOf(i),
                cell.h(1).id,
                cell.h(2).id,
                proof,
                120_000);
        cell.h(2).agent.offer(grant.apply(99));
        cell.run(500);
        CellRecord before = stage.record();
        cell.h(2).agent.offer(new LocalObservation.GrantsAnnounced(90));
        for (int i = 100; i < 190; i++) {
            cell.h(2).agent.offer(grant.apply(i));
            cell.run(1);
        }
        cell.run(100);
        long permits = stage.record().nextNumber() - before.nextNumber();
        long changes = stage.record().version() - before.version();
        stage.must(permits == 90 && changes == 1, "I7", permits + " permits took " + changes + " changes");
    }

    private static void agentAway(InstalledCell cell) {
        cell.h(3).agent.stop();
        cell.run(20_000);
        lose(cell, 1, FAST_MS);
        cell.mustKeepVms(30_000, 2, 3);
    }

    private static void onHold(InstalledCell cell) {
        cell.hold(900_000);
        lose(cell, 1, ON_HOLD_MS);
    }

    private static void laterOnHold(InstalledCell cell) {
        cell.hold(900_000);
        cell.stage.isolate(1, 1);
        cell.mustKeepVms(30_000, 1);
        lose(cell, 1, ON_HOLD_MS + 2_000);
    }

    /** On hold, h1's entry names the BMC of h4, which is off. */
    private static void seen(InstalledCell cell) {
        cell.stage.powerOff(4);
        cell.mustMove(4, FAST_MS);
        cell.hold(900_000);
        cell.stage.cell.power.wired.put(cell.h(1).id, cell.h(4).id);
        cell.stage.hangStorages(1, 1);
        cell.stage.part(1, 2, 1);
        cell.stage.cell.power.isChecked = false; // h3 would catch the lie, and warn h2 of the device
        cell.mustKeepVms(40_000, 1); // during a hold, an off counts only after 20 s
        cell.stage.must(cell.stage.claimOn(1).isEmpty(), "I5", "h1 was claimed although h3 hears it");
    }

    /** Only h1's peers are on hold, and its lease is over, so any other claim would go on to mail and promises. */
    private static void onlyOnce(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.cell.power.silent.add(cell.h(1).id);
        stage.powerOff(1);
        cell.hold(900_000);
        cell.run(30_000);
        stage.cell.power.silent.clear();
        stage.must(stage.await(ON_HOLD_MS + 20_000, () -> stage.isClaimed(1)), "I7", "h1 is not claimed");
        stage.cell.power.silent.add(cell.h(1).id);
        cell.run(50_000); // the rest of the gap, and the timeout of the second status
        stage.must(!stage.isProven(1), "I5", "one status has let another method pass the hold");
        stage.must(!stage.isClaimed(1), "I7", "the claim outlasts the report of the BMC");
    }

    private static Claim intent(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        return awaitIntent(cell);
    }

    static Claim awaitIntent(InstalledCell cell) {
        Stage stage = cell.stage;
        boolean intended = stage.await(
                15_000,
                () -> stage.claimOn(1)
                        .filter(claim -> claim.stage() == ClaimStage.POWER_INTENT)
                        .isPresent());
        stage.must(intended, "SCRIPT", "no host intends to switch h1 off");
        return stage.claimOn(1).orElseThrow();
    }

    private static void holderAway(InstalledCell cell) {
        Stage stage = cell.stage;
        SimHost holder = stage.cell.host(intent(cell).claimer());
        stage.must(stage.await(2_000, () -> !cell.h(1).powered), "SCRIPT", "h1 is not switched off");
        holder.agent.stop();
        cell.mustMove(1, 12_000);
        stage.must(stage.record().isBarred(cell.h(1).id), "POWER", "the intent has ended without its holder");
        holder.agent.start();
        stage.must(stage.await(40_000, () -> !stage.record().isBarred(cell.h(1).id)), "I7", "the intent stays open");
    }

    private static void holderDead(InstalledCell cell) {
        Stage stage = cell.stage;
        SimHost holder = stage.cell.host(intent(cell).claimer());
        stage.cell.hosts().forEach(host -> stage.cell.power.silent.add(host.id));
        stage.powerOff(holder.index + 1);
        cell.mustMove(holder.index + 1, 30_000);
        cell.mustMove(1, 1_000);
        stage.must(stage.record().isBarred(cell.h(1).id), "POWER", "the intent has ended before its call");
        stage.must(stage.await(30_000, () -> !stage.record().isBarred(cell.h(1).id)), "I7", "the intent stays open");
    }

    /** Only with BMCs, and only between h1's lease and its proof, does h2 die with an intent. */
    private static Attack orphan(String name, int gapSeconds, boolean hasBmcs, FencingMethod end) {
        return new Attack(name, "both feeds fail " + gapSeconds + " s apart, and only h1 returns", () -> {
            InstalledCell cell = new InstalledCell(GuideSettings.configs(2, false, hasBmcs));
            Stage stage = cell.stage;
            loseBothFeeds(cell, gapSeconds);
            boolean isIntended = stage.claimOn(1).map(Claim::stage).equals(Optional.of(ClaimStage.POWER_INTENT));
            stage.must(isIntended == (hasBmcs && gapSeconds == 15), "SCRIPT", "the intent is not as planned");
            stage.await(160_000, () -> stage.leaseLives(1));
            if (end == FencingMethod.OPERATOR) {
                cell.run(5_000);
                new SimOperators(stage.cell).confirmDead(cell.h(2), false, true);
            }
            DefaultCell.mustBeProven(stage, 2, 40_000);
            Optional<FencingMethod> method =
                    stage.claimOn(2).flatMap(Claim::proof).map(Proof::rung);
            stage.must(method.equals(Optional.of(end)), "SCRIPT", "h2 is proven by " + method);
            boolean run = stage.await(
                    25_000,
                    () -> IntStream.of(1, 2).allMatch(vm -> cell.h(1).vms.isRunning(DefaultCell.vmOf(vm))));
            stage.must(run, "I7", "h2 has ended, and a VM stays down");
            return stage.verdict();
        });
    }

    /** Each BMC dies with its host's feed. That of h1 returns at the end. */
    private static void loseBothFeeds(InstalledCell cell, int gapSeconds) {
        Stage stage = cell.stage;
        stage.cell.bootFloorNs = 120_000 * SimCell.MILLI;
        stage.cell.power.silent.add(cell.h(1).id);
        stage.powerOff(1);
        cell.run(gapSeconds * 1_000L);
        stage.cell.power.silent.add(cell.h(2).id);
        stage.powerOff(2);
        stage.cell.power.silent.remove(cell.h(1).id);
        cell.h(1).powerOn();
    }

    private static void lateOff(InstalledCell cell) {
        Stage stage = cell.stage;
        long stallMs = 7_000; // shorter than the deadline of the call
        stage.cell.power.stallNs = stallMs * SimCell.MILLI;
        SimHost holder = stage.cell.host(intent(cell).claimer());
        cell.run(200);
        holder.agent.stop();
        stage.powerOff(1);
        stage.isolate(1, -1);
        stage.cell.power.late = 1;
        cell.mustMove(1, 10_000);
        stage.cell.bootFloorNs = 300 * SimCell.MILLI;
        cell.h(1).powerOn();
        long latestMs = stallMs + holder.config.ladder().powerFlight().toMillis();
        stage.must(stage.await(latestMs, () -> stage.cell.power.cuts == 1), "SCRIPT", "the off does not land late");
        stage.must(stage.record().isBarred(cell.h(1).id), "BARRIER", "h1 could start VMs before the off landed");
    }
}
