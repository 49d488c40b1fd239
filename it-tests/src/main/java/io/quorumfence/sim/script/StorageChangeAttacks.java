package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.StorageChangePlay.ACCEPTED;
import static io.quorumfence.sim.script.StorageChangePlay.stage;

import io.quorumfence.model.PermitStage;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** The quorum storages of a running cell change, at a bad moment or with hosts that lag (rule 22). */
final class StorageChangeAttacks {
    private StorageChangeAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "storages-dead-one",
                        "a dead storage is replaced under a permit",
                        StorageChangeAttacks::deadOne),
                new Attack(
                        "storages-hosts-off",
                        "two hosts that were off return together",
                        StorageChangeAttacks::hostsOff),
                new Attack("storages-unaware", "a host never reads of the change", StorageChangeAttacks::unaware),
                new Attack(
                        "storages-left-behind",
                        "a host knows of it, and keeps its list",
                        StorageChangeAttacks::leftBehind),
                new Attack(
                        "storages-too-early", "hosts get the new list before the copy", StorageChangeAttacks::tooEarly),
                new Attack(
                        "storages-host-dies", "a host with a VM dies in the pause", StorageChangeAttacks::diesInPause),
                new Attack(
                        "storages-blind-host",
                        "a host loses the old storage in the pause",
                        StorageChangeAttacks::blindHost),
                new Attack(
                        "storages-open-claim", "a change is asked for under a claim", StorageChangeAttacks::openClaim),
                new Attack(
                        "storages-no-network",
                        "a change is asked for beside a cut-off host",
                        StorageChangeAttacks::noNetwork),
                new Attack("storages-no-majority", "the only host that is up asks", StorageChangeAttacks::noMajority),
                new Attack(
                        "storages-two-commands",
                        "two commands at once; an id returns",
                        StorageChangeAttacks::twoCommands),
                new Attack("storages-interrupted", "a fault after each step in turn", StorageChangeFaults::eachStep),
                new Attack("storages-any-faults", "random faults at random moments", StorageChangeFaults::random));
    }

    /** The VM of a proven host gets a permit, which nobody redeems yet; gives its id. */
    static long grant(Stage stage, int last, int destination) {
        stage.must(stage.await(40_000, () -> stage.isProven(last)), "I7", "h" + last + " is not proven");
        if (!stage.isProven(last)) {
            return 0;
        }
        PermitBasis proven =
                new PermitBasis.ProvenClaim(stage.claimOn(last).orElseThrow().token());
        ReplyCommand said = stage.ask(
                destination,
                id -> new RequestObservation.GrantAsked(
                        id, "scripted", Stage.VM, stage.h(last).id, stage.h(destination).id, proven, 600_000));
        stage.must(said instanceof ReplyCommand.ReplyPermit, "I7", "no permit: " + said);
        return said instanceof ReplyCommand.ReplyPermit given ? given.permit().id() : 0;
    }

    private static String deadOne() {
        Stage stage = stage(3, 3).vmOn(3);
        IntStream.rangeClosed(1, 3).forEach(host -> stage.hang(host, 2, 1));
        stage.powerOff(3);
        long permit = grant(stage, 3, 2);
        new StorageChangePlay(stage, 1, 2, 4).finish();
        IntStream.rangeClosed(1, 3).forEach(host -> stage.hang(host, 0, 1));
        stage.run(2_000);
        ReplyCommand said = stage.ask(2, id -> new RequestObservation.RedeemAsked(id, permit, Stage.VM));
        stage.must(
                stage.record()
                        .permit(permit)
                        .filter(one -> one.stage() == PermitStage.REDEEMED)
                        .isPresent(),
                "I7",
                "the permit of the old storages is not redeemed on the new ones: " + said);
        return stage.verdict();
    }

    /** They reach all of the old set, which nobody else writes any more. */
    private static String hostsOff() {
        Stage stage = stage(5, 1).vmOn(1);
        stage.h(4).adopt(new VmId(new UUID(7, 4)));
        stage.h(5).adopt(new VmId(new UUID(7, 5)));
        stage.run(4_000);
        stage.powerOff(4);
        stage.powerOff(5);
        StorageChangePlay play = new StorageChangePlay(stage, 2);
        play.finish();
        stage.h(4).powerOn();
        stage.h(5).powerOn();
        stage.run(15_000);
        for (int host = 4; host <= 5; host++) {
            stage.must(!stage.leaseLives(host), "I8", "h" + host + " joins on the old storage");
            stage.must(play.isAlerted(host), "I8", "h" + host + " does not say why it waits");
        }
        play.finish();
        stage.must(stage.leaseLives(4) && stage.leaseLives(5) && stage.vmRunsOn(1), "I7", "the cell is not whole");
        return stage.verdict();
    }

    /** As with an agent of an earlier release, only the seal stops its renewals. */
    private static String unaware() {
        Stage stage = stage(3, 1).vmOn(3);
        StorageChangePlay play = new StorageChangePlay(stage, 2);
        stage.slow(1, 0);
        stage.slow(2, 0);
        stage.hangStorages(3, 1);
        stage.must(play.close(1).equals(ACCEPTED) && play.fill(1), "I7", "the storage is not closed");
        stage.cell.hosts().forEach(host -> stage.cell.storages().get(0).damageBallot(host.id));
        stage.hang(2, 0, 1);
        play.change.configure(stage.h(1));
        stage.hangStorages(3, -1);
        stage.cell.cutAll(stage.h(3), 1);
        play.move(2);
        grant(stage, 3, 1);
        return stage.verdict();
    }

    /** It reads the open record on the storage that both sets share, so the seal binds it no more. */
    private static String leftBehind() {
        Stage stage = stage(3, 1).vmOn(3);
        StorageChangePlay play = new StorageChangePlay(stage, 1, 2, 3);
        boolean moved = play.close(1).equals(ACCEPTED) && play.fill(1) && play.move(1) && play.move(2);
        stage.must(moved, "I7", "the change is stuck");
        stage.run(15_000);
        stage.must(stage.vmRunsOn(3), "I5", "h3 is heard by its peers, and loses its VM");
        stage.hang(1, 0, 1);
        stage.hang(2, 0, 1);
        stage.cell.cutAll(stage.h(3), 1);
        grant(stage, 3, 1);
        return stage.verdict();
    }

    /** The two storages that stay are a majority of the new set. */
    private static String tooEarly() {
        Stage stage = stage(3, 3).vmOn(1);
        StorageChangePlay play = new StorageChangePlay(stage, 1, 2, 4);
        stage.must(play.close(2).equals(ACCEPTED), "I7", "the storages are not closed");
        stage.run(2_000);
        play.change.configure(stage.h(1));
        stage.run(15_000);
        stage.must(!play.isOpen(), "I7", "the record opens, and the new storage can never be filled");
        stage.must(stage.vmRunsOn(1), "I5", "h1 loses its VM while it waits");
        stage.must(play.fill(2), "I7", "the new storage is not filled");
        play.finish();
        return stage.verdict();
    }

    /** Only its last beat tells the restarted agents that its watchdog was armed. */
    private static String diesInPause() {
        Stage stage = stage(3, 1).vmOn(3);
        StorageChangePlay play = new StorageChangePlay(stage, 2);
        stage.must(play.close(1).equals(ACCEPTED), "I7", "the storage is not closed");
        stage.powerOff(3);
        play.finish();
        grant(stage, 3, 1);
        return stage.verdict();
    }

    private static String blindHost() {
        Stage stage = stage(3, 1).vmOn(3);
        stage.hang(3, 0, 1);
        new StorageChangePlay(stage, 2).finish();
        stage.cell.cutAll(stage.h(3), 1);
        stage.run(20_000);
        stage.must(stage.vmRunsOn(3), "I5", "h3 does not renew on the new storage");
        return stage.verdict();
    }

    private static String openClaim() {
        Stage stage = stage(3, 1).vmOn(3);
        StorageChangePlay play = new StorageChangePlay(stage, 1, 2, 3);
        stage.powerOff(3);
        stage.await(20_000, () -> stage.isClaimed(3));
        stage.run(1_000);
        stage.must(play.close(1).equals("fence-under-way"), "I5", "the storage closes under an open claim");
        play.finish();
        grant(stage, 3, 1);
        return stage.verdict();
    }

    private static String noNetwork() {
        Stage stage = stage(3, 1).vmOn(3);
        StorageChangePlay play = new StorageChangePlay(stage, 1, 2, 3);
        stage.cell.cutAll(stage.h(3), 1);
        stage.run(8_000);
        play.close(1);
        stage.run(20_000);
        stage.must(stage.vmRunsOn(3), "I5", "the change costs h3 its only way to renew");
        return stage.verdict();
    }

    /** One of two hosts is shut down. The change stays unfinished for longer than a lone host's lease. */
    private static String noMajority() {
        Stage stage = StorageChangePlay.hooked(2, 1).vmOn(1);
        stage.h(2).shutDown(600_000 * SimCell.MILLI);
        stage.run(15_000);
        new StorageChangePlay(stage, 2).close(1);
        stage.run(stage.h(1).config.deadlines().alone().toMillis() + 20_000);
        stage.must(stage.vmRunsOn(1), "I5", "the change costs h1 its only way to renew");
        return stage.verdict();
    }

    private static String twoCommands() {
        Stage stage = stage(3, 1).vmOn(3);
        StorageChangePlay one = new StorageChangePlay(stage, 2);
        StorageChangePlay other = new StorageChangePlay(stage, 3);
        List<StorageChangePlay> plays = List.of(one, other);
        for (int host = 0; host < plays.size(); host++) {
            List<StorageId> next = plays.get(host).change.next();
            stage.cell.calls.call(
                    stage.cell.faults.gates(),
                    stage.cell.host(host),
                    id -> new RequestObservation.StoragesAsked(id, next, new StorageId("here")),
                    reply -> {});
        }
        stage.run(3_000);
        boolean first = one.close(3).equals(ACCEPTED);
        stage.must(first != other.close(3).equals(ACCEPTED), "I4", "both changes or none go on");
        StorageChangePlay winner = first ? one : other;
        stage.must(winner.close(1, "there").equals("storages-changing"), "I4", "one id stands for two places");
        winner.finish();
        stage.must(
                new StorageChangePlay(stage, 1).close(1).equals("storages-invalid"),
                "I4",
                "the id of a replaced storage is used again");
        new StorageChangePlay(stage, 4).finish();
        stage.must(stage.vmRunsOn(3), "I5", "the changes cost a VM");
        return stage.verdict();
    }
}
