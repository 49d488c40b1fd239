package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation.EndAsked;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.observation.RequestObservation.RedeemAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/** Schedules around what an earlier agent, an earlier incarnation or an earlier run of a VM has left behind. */
final class LeftoverAttacks {
    private static final VmId ANOTHER = new VmId(new UUID(7, 11));

    private LeftoverAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "HALFENDED",
                        "a permit is used again, and its end, half done by an earlier agent, is decided after that",
                        LeftoverAttacks::halfEnded),
                new Attack(
                        "HALFCLAIMED",
                        "a start has failed, and its claim, half done by an earlier agent, is decided after that",
                        LeftoverAttacks::halfClaimed),
                new Attack(
                        "CLEAREDTWICE",
                        "a host loses its lease again before the permits of its life before have ended",
                        LeftoverAttacks::clearedTwice),
                new Attack(
                        "IGNOREDSTART",
                        "a host loses its lease while a start of a VM of class ignore may be under way",
                        LeftoverAttacks::ignoredStart),
                new Attack(
                        "DEADPERMIT",
                        "a host dies before anybody has used the permit that it got for a dead host's VM",
                        LeftoverAttacks::deadPermit),
                new Attack(
                        "DEADSTART",
                        "a host dies while it starts a dead host's VM, and the books still name that one",
                        LeftoverAttacks::deadStart),
                new Attack(
                        "GIVENUP",
                        "a redemption is decided when its caller has given up, and nobody comes back",
                        LeftoverAttacks::givenUp),
                new Attack(
                        "HALFREDEEMED",
                        "the same, and the agent that was asked for it is gone",
                        LeftoverAttacks::halfRedeemed));
    }

    /** Whether the host's agent is writing such a candidate to its first storage, to be accepted there. */
    private static boolean isWriting(Stage stage, int host, Predicate<CellRecord> candidate) {
        return stage.h(host)
                .workers
                .get(0)
                .ballotUnderWay()
                .filter(block -> !block.accepted().isZero())
                .flatMap(block -> block.candidate())
                .filter(candidate)
                .isPresent();
    }

    /** The VM runs on h2, by this permit. */
    private static Permit started(Stage stage) {
        Permit permit = PermitAttacks.granted(stage, Stage.VM, 1, 2);
        stage.must(PermitAttacks.redeems(stage, 2, permit), "SCRIPT", "h2 does not redeem its permit");
        stage.h(2).vms.start(Stage.VM, 0, 0);
        stage.run(3_000);
        stage.must(stage.vmRunsOn(2), "SCRIPT", "it does not start on h2");
        return permit;
    }

    private static boolean isOpen(CellRecord record, Permit permit) {
        return record.permit(permit.id()).filter(Permit::isOpen).isPresent();
    }

    /** The next agent reads the other storages, and says yes by what they show. */
    private static String halfEnded() {
        Stage stage = Stage.of(3, 3, STOP_VMS);
        Permit permit = started(stage);
        for (int storage = 0; storage < 3; storage++) {
            stage.slow(2, storage);
        }
        stage.h(2).vms.stop(Stage.VM);
        boolean ends = stage.await(3_000, () -> isWriting(stage, 2, record -> !isOpen(record, permit)));
        stage.must(ends, "SCRIPT", "h2 does not end the permit");
        stage.cell.faults.readOnly(1, 1, 1);
        stage.cell.faults.readOnly(1, 2, 1);
        stage.h(2).agent.stop();
        stage.run(300);
        stage.hang(2, 0, 1);
        stage.cell.faults.readOnly(1, 1, -1);
        stage.cell.faults.readOnly(1, 2, -1);
        stage.h(2).agent.start();
        stage.run(1_000);
        boolean again = PermitAttacks.redeems(stage, 2, permit);
        if (again) {
            stage.h(2).vms.start(Stage.VM, 0, 3_000 * SimCell.MILLI);
        }
        // Another caller still takes h1 for the last host, and h3 reads the storage that h2 does not.
        stage.hang(3, 1, 1);
        if (PermitAttacks.mayStart(stage, Stage.VM, 1, 3)) {
            stage.h(3).vms.start(Stage.VM, 0, 0);
        }
        stage.run(4_000);
        stage.must(!again || isOpen(stage.record(), permit), "I2", "it may start on h2, and its permit has ended");
        stage.hang(2, 0, -1);
        stage.hang(3, 1, -1);
        stage.run(1_000);
        stage.must(again || !isOpen(stage.record(), permit), "I7", "h2 neither uses nor ends its permit");
        return stage.verdict();
    }

    /** Libvirt has said that it is done with the VM before the record tells of the claim. */
    private static String halfClaimed() {
        Stage stage = HookAttacks.enforcing(false);
        stage.h(1).vms.heardEnds = 1;
        stage.slow(1, 0);
        stage.h(1).vms.start(Stage.VM, SimCell.MILLI, 0);
        boolean claims = stage.await(
                2_000,
                () -> isWriting(
                        stage, 1, record -> !record.openPermits(Stage.VM).isEmpty()));
        stage.must(claims, "SCRIPT", "h1 claims no start");
        stage.hangStorages(1, 1);
        stage.run(2_500);
        stage.must(!stage.vmRunsOn(1), "SCRIPT", "it starts on h1");
        stage.restartAgent(1, 100);
        stage.run(500);
        stage.hangStorages(1, -1);
        stage.run(20_000);
        stage.h(2).vms.start(Stage.VM, SimCell.MILLI, 0);
        stage.run(4_000);
        stage.must(stage.vmRunsOn(2), "I7", "long after its start on h1 has failed the VM starts nowhere else");
        return stage.verdict();
    }

    /** Its next agent has not seen the VM run, and what it finds cleared is another incarnation by then. */
    private static String clearedTwice() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        started(stage);
        stage.isolate(2, 1);
        stage.must(stage.await(15_000, () -> !stage.vmRunsOn(2)), "I3", "h2 left its end to the watchdog");
        stage.run(1_000);
        stage.restartAgent(2, 500);
        stage.run(1_000);
        stage.h(2).vms.libvirtHangs = true;
        stage.isolate(2, -1);
        stage.must(stage.await(15_000, () -> stage.leaseLives(2)), "SCRIPT", "h2 does not come back");
        stage.run(3_000);
        stage.isolate(2, 1);
        stage.run(15_000);
        stage.h(2).vms.libvirtHangs = false;
        stage.isolate(2, -1);
        stage.must(stage.await(30_000, () -> stage.leaseLives(2)), "I7", "h2 does not come back for good");
        stage.must(stage.cell.resets == 0, "SCRIPT", "h2 was reset");
        stage.run(20_000);
        stage.must(PermitAttacks.saysAbsent(stage, 2), "I7", "long after its end h2 does not say that it is absent");
        return stage.verdict();
    }

    /** It was not armed for that start, so no watchdog ends the doubt. */
    private static String ignoredStart() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 1, 2), "SCRIPT", "no permit for h2");
        stage.must(ClassAttacks.classed(stage, 1, true).equals("ignore"), "SCRIPT", "the VM is not ignored");
        stage.run(4_000);
        stage.isolate(2, 1);
        stage.run(15_000);
        stage.isolate(2, -1);
        boolean back = stage.await(120_000, () -> stage.leaseLives(2));
        stage.must(back, "I7", "h2 is up and well connected, and does not join for two minutes");
        return stage.verdict();
    }

    private static String deadPermit() {
        String broken = deadPermit(true);
        return broken.isEmpty() ? deadPermit(false) : broken;
    }

    /** @param proven whether the second host had a VM of its own, so that its end is proven */
    private static String deadPermit(boolean proven) {
        Stage stage = Stage.of(5, 1, STOP_VMS);
        if (proven) {
            stage.h(2).adopt(ANOTHER);
        }
        stage.vmOn(1).powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is not proven");
        stage.must(isGranted(stage, 2), "I7", "no permit for h2");
        stage.powerOff(2);
        stage.run(90_000); // longer than the permit lives
        stage.must(stage.isProven(2) == proven, "SCRIPT", "h2 is " + (proven ? "not " : "") + "proven");
        stage.must(
                isGranted(stage, 3),
                "I7",
                "its VM starts nowhere: " + stage.record().openPermits(Stage.VM));
        return stage.verdict();
    }

    private static String deadStart() {
        Stage stage = Stage.of(5, 1, STOP_VMS).vmOn(1);
        stage.powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is not proven");
        stage.must(isGranted(stage, 2), "I7", "no permit for h2");
        stage.must(
                PermitAttacks.redeems(
                        stage, 2, stage.record().openPermits(Stage.VM).get(0)),
                "I7",
                "h2 does not redeem it");
        stage.powerOff(2);
        stage.must(!isGranted(stage, 3), "I1", "h3 may start it while nobody knows what became of h2");
        stage.must(stage.await(25_000, () -> stage.isProven(2)), "I7", "h2 is not proven");
        stage.must(
                isGranted(stage, 3),
                "I7",
                "its VM starts nowhere: " + stage.record().openPermits(Stage.VM));
        return stage.verdict();
    }

    /** On the proof of h1's end. */
    private static boolean isGranted(Stage stage, int destination) {
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        return stage.ask(
                        destination,
                        id -> new GrantAsked(
                                id,
                                "to-h" + destination,
                                Stage.VM,
                                stage.h(1).id,
                                stage.h(destination).id,
                                proof,
                                60_000))
                instanceof ReplyCommand.ReplyPermit;
    }

    private static String givenUp() {
        String broken = givenUp(false);
        return broken.isEmpty() ? givenUp(true) : broken;
    }

    /** @param byHook whether its caller starts the VM at once, and leaves the redemption to the hook */
    private static String givenUp(boolean byHook) {
        List<CellConfig> plain = Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 3, false);
        Stage stage = byHook ? Stage.enforcing(plain) : new Stage(plain, 42);
        Permit permit = PermitAttacks.granted(stage, Stage.VM, 1, 2);
        stage.hangStorages(2, 1);
        if (byHook) {
            stage.h(2).vms.start(Stage.VM, 0, 0);
        } else {
            stage.must(!PermitAttacks.redeems(stage, 2, permit), "SCRIPT", "h2 redeems without a storage");
        }
        stage.run(8_000);
        stage.ask(2, id -> new EndAsked(id, permit.id(), false));
        stage.hangStorages(2, -1);
        stage.run(3_000);
        stage.must(!stage.vmRunsOn(2), "SCRIPT", "it starts on h2");
        stage.run(2 * permit.ttlMs());
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 1, 3), "I7", "it never ran, and starts nowhere any more");
        return stage.verdict();
    }

    /** It told nobody yes, for the record that would have shown it is not on tmpfs. */
    private static String halfRedeemed() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        Permit permit = PermitAttacks.granted(stage, Stage.VM, 1, 2);
        stage.slow(2, 0);
        stage.cell.calls.call(
                stage.cell.faults.gates(),
                stage.h(2),
                id -> new RedeemAsked(id, permit.id(), permit.vm()),
                reply -> stage.must(reply == null, "SCRIPT", "h2 redeems its permit"));
        boolean redeems = stage.await(
                3_000,
                () -> isWriting(
                        stage,
                        2,
                        record -> record.permit(permit.id()).orElseThrow().stage() == PermitStage.REDEEMED));
        stage.must(redeems, "SCRIPT", "h2 does not write the redemption");
        stage.hangStorages(2, 1);
        stage.run(2_500);
        stage.restartAgent(2, 100);
        stage.run(500);
        stage.hangStorages(2, -1);
        stage.run(3_000);
        boolean decided = stage.record().permit(permit.id()).orElseThrow().stage() == PermitStage.REDEEMED;
        stage.must(decided, "SCRIPT", "the redemption is lost");
        stage.run(2 * permit.ttlMs());
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 1, 3), "I7", "it never ran, and starts nowhere any more");
        return stage.verdict();
    }
}
