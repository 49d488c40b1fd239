package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.LOG_ONLY;
import static io.quorumfence.model.SelfFenceAction.REBOOT;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.agent.fencing.core.Alerts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Rejoin;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Operators who say that a host is dead: at a bad moment, of an earlier incarnation, or wrongly. */
final class OperatorAttacks {
    private static final VmId OTHER = new VmId(new UUID(7, 8));

    private OperatorAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("WORDTRUE", "a host is off, time proves nothing, an operator says so", OperatorAttacks::off),
                new Attack("WORDSEEN", "an operator calls a host dead that others see", OperatorAttacks::seen),
                new Attack("WORDPEER", "a peer sees it when it is asked for its promise", OperatorAttacks::seenLate),
                new Attack(
                        "WORDFORGOTTEN",
                        "others came and went so often that nobody knows how it counted",
                        OperatorAttacks::forgotten),
                new Attack(
                        "WORDLIFE",
                        "his screen shows an earlier life of the host",
                        OperatorAttacks::earlierIncarnation),
                new Attack("WORDSOON", "he pulls the plug and says so at once", OperatorAttacks::soon),
                new Attack("WORDSHELL", "a shell finds the VM alive that he calls dead", OperatorAttacks::shell),
                new Attack("UNRELEASED", "an agent ends at its join, fenced meanwhile", () -> unreleased(1, 1)),
                new Attack("UNRELEASED2", "the same, one command later", () -> unreleased(2, 1)),
                new Attack("UNRELEASED3", "the same, and so does the next agent", () -> unreleased(1, 2)),
                new Attack(
                        "UNRELEASED-JOURNAL",
                        "a fenced host's journal fails as it joins, and then its agent restarts",
                        OperatorAttacks::unreleasedWithoutJournal),
                new Attack("RELEASEWHY", "a host that was released ends itself later", OperatorAttacks::waitsAgain),
                new Attack("DOWNBACK", "who was shut down in order needs no release", OperatorAttacks::backInOrder),
                new Attack("RELEASEDSOON", "a host is released as it joins", OperatorAttacks::releasedSoon),
                new Attack("WORDSTORM", "he passes the storm guard, and only if he says so", OperatorAttacks::storm));
    }

    /** Whether the agent takes the word. */
    static boolean told(Stage stage, int agent, int host, Incarnation incarnation, boolean overridesStorm) {
        HostId id = stage.h(host).id;
        return stage.ask(
                        agent,
                        reply -> new RequestObservation.ConfirmDeadAsked(
                                reply,
                                "coordinator",
                                "operator",
                                "the power cable is out",
                                id,
                                incarnation,
                                overridesStorm))
                instanceof ReplyCommand.ReplyConfirmed;
    }

    static Incarnation incarnation(Stage stage, int host) {
        return stage.record().host(stage.h(host).id).orElseThrow().incarnation();
    }

    private static boolean isProvenByWord(Stage stage, int host) {
        return stage.claimOn(host)
                .flatMap(claim -> claim.proof())
                .map(Proof::rung)
                .filter(FencingMethod.OPERATOR::equals)
                .isPresent();
    }

    private static boolean isSuspected(Stage stage, int host) {
        return stage.isSuspectedBy(host, 2) && stage.isSuspectedBy(host, 3);
    }

    /** What it is for: an unarmed host, whose silence would prove nothing for ever. */
    private static String off() {
        Stage stage = Stage.of(3, 1, LOG_ONLY);
        stage.powerOff(1);
        stage.run(20_000);
        stage.must(!stage.isProven(1), "I2", "silence alone proves an unarmed host");
        stage.must(told(stage, 2, 1, incarnation(stage, 1), false), "I7", "the word is refused");
        stage.must(told(stage, 3, 1, incarnation(stage, 1), false), "I7", "the word is refused");
        stage.must(stage.await(10_000, () -> isProvenByWord(stage, 1)), "I7", "the word leads to no proof");
        stage.must(!stage.isGone(1), "I8", "an operator's word takes a host out of the counts");
        return stage.verdict();
    }

    /** He errs; h3 hears the host, and nothing is claimed, let alone proven. */
    private static String seen() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(1);
        stage.must(!told(stage, 2, 1, incarnation(stage, 1), true), "I5", "h2 takes the word of a host that it sees");
        stage.hangStorages(1, 1);
        stage.deafen(2, 1, 1);
        stage.await(10_000, () -> stage.isSuspectedBy(1, 2));
        told(stage, 2, 1, incarnation(stage, 1), true);
        stage.run(20_000);
        stage.must(!stage.isProven(1), "I5", "h1 is proven absent, and h3 hears it");
        stage.must(stage.vmRunsOn(1), "I5", "the VM on h1 was stopped");
        return stage.verdict();
    }

    /** He was told so once, and the next attempt needs nobody who has seen it. */
    private static String seenLate() {
        Stage stage = Stage.of(5, 1, STOP_VMS).vmOn(3);
        stage.cell.lock.hold(stage.h(1), stage.h(3).id);
        stage.slow(1, 0);
        stage.isolate(3, 1);
        stage.await(6_000, () -> stage.isSuspectedBy(3, 1));
        told(stage, 1, 3, incarnation(stage, 3), false);
        stage.await(4_000, () -> stage.workOn(3, 1).equals("CLAIMING"));
        stage.hangStorages(4, 1); // asked for a promise, it waits for the record
        stage.hangStorages(5, 1);
        stage.part(4, 3, -1);
        stage.run(1_100);
        stage.hangStorages(4, -1);
        stage.await(1_000, () -> !stage.isClaimed(3));
        stage.isolate(4, 1);
        stage.hangStorages(5, -1);
        stage.run(6_000);
        return stage.verdict();
    }

    /** Each fenced host that comes back changes the counts twice, and the record knows the last ones only. */
    private static String forgotten() {
        List<CellConfig> configs = Schedule.configs(9, 1, 1, Profile.FAST.deadlines(), REBOOT, 40, false);
        List<CellConfig> mixed = new ArrayList<>(configs);
        mixed.set(
                0,
                Schedule.configs(9, 1, 1, Profile.FAST.deadlines(), LOG_ONLY, 40, false)
                        .get(0));
        Stage stage = new Stage(mixed, 42);
        stage.run(2_000);
        stage.powerOff(1);
        for (int peer : List.of(2, 3, 4, 5, 6, 7, 8, 9)) {
            stage.h(peer).adopt(new VmId(new UUID(8, peer)));
            stage.run(2_000);
            stage.powerOff(peer);
            stage.must(stage.await(40_000, () -> stage.isGone(peer)), "SCRIPT", "h" + peer + " is not gone");
            stage.h(peer).powerOn();
            stage.must(stage.await(20_000, () -> stage.leaseLives(peer)), "SCRIPT", "h" + peer + " is not back");
        }
        for (int agent = 2; agent <= 9; agent++) {
            stage.h(agent).agent.stop(); // who begins now has no promise from before
            stage.run(50);
            stage.h(agent).agent.start();
            stage.run(3_000);
        }
        stage.run(10_000);
        for (int agent = 2; agent <= 9; agent++) {
            told(stage, agent, 1, incarnation(stage, 1), true);
        }
        stage.must(stage.await(15_000, () -> isProvenByWord(stage, 1)), "I7", "the word leads to no proof any more");
        return stage.verdict();
    }

    private static String earlierIncarnation() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        Incarnation shown = incarnation(stage, 1);
        stage.powerOff(1);
        stage.run(500);
        stage.h(1).powerOn();
        stage.await(20_000, () -> incarnation(stage, 1).isLaterThan(shown));
        stage.run(2_000);
        stage.vmOn(1).isolate(1, 1);
        stage.await(6_000, () -> isSuspected(stage, 1));
        stage.must(stage.vmRunsOn(1), "SCRIPT", "the VM on h1 is over before anybody was told anything");
        told(stage, 2, 1, shown, true);
        told(stage, 3, 1, shown, true);
        stage.run(10_000);
        return stage.verdict();
    }

    /** What the host wrote in its last moment has to land first. */
    private static String soon() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(1);
        stage.isolate(1, 1);
        boolean climbing = stage.await(
                6_000,
                () -> stage.workOn(1, 2).equals("CLIMBING")
                        || stage.workOn(1, 3).equals("CLIMBING"));
        stage.must(climbing && stage.vmRunsOn(1), "SCRIPT", "nobody climbs while the VM runs");
        stage.powerOff(1);
        boolean proven = false;
        for (int word = 0; word < 3 && !proven; word++) { // a last beat that lands behind the word drops it
            told(stage, 2, 1, Objects.requireNonNull(incarnation(stage, 1)), false);
            told(stage, 3, 1, incarnation(stage, 1), false);
            proven = stage.await(4_000, () -> isProvenByWord(stage, 1));
        }
        stage.must(proven, "I7", "the word leads to no proof");
        return stage.verdict();
    }

    private static String shell() {
        Stage stage = Stage.of(3, 1, STOP_VMS, Profile.FAST.deadlines(), true).vmOn(1);
        stage.h(1).vms.stuckOnKill = true;
        stage.isolate(1, 1);
        stage.await(6_000, () -> isSuspected(stage, 1));
        told(stage, 2, 1, incarnation(stage, 1), false);
        told(stage, 3, 1, incarnation(stage, 1), false);
        stage.run(10_000);
        stage.must(!isProvenByWord(stage, 1), "PROOF", "the word counts more than the shell that found the VM");
        return stage.verdict();
    }

    private static List<CellConfig> awaitingRelease() {
        return Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 3, false).stream()
                .map(config -> config.rejoining(Rejoin.OPERATOR))
                .toList();
    }

    /**
     * It began to join before anybody had claimed its last incarnation, and ends before it knows that it has joined.
     */
    private static String unreleased(int afterCommands, int agents) {
        Stage stage = new Stage(awaitingRelease(), 42).vmOn(3);
        SimHost host = stage.h(3);
        stage.slow(3, 0);
        stage.powerOff(3);
        host.powerOn();
        stage.must(stage.await(4_000, () -> host.tmpfs.incarnation != null), "SCRIPT", "h3 does not begin to join");
        stage.hangStorages(3, 1);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3's last life is not proven");
        stage.hangStorages(3, -1);
        for (int i = 0; i < agents; i++) {
            endAtItsJoin(stage, host, afterCommands);
            host.agent.start();
        }
        return waitsForRelease(stage);
    }

    private static String unreleasedWithoutJournal() {
        Stage stage = new Stage(awaitingRelease(), 42).vmOn(3);
        SimHost host = stage.h(3);
        stage.powerOff(3);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is dead and not proven");
        stage.cell.journal.breakIt(host, 1);
        host.powerOn();
        stage.must(stage.await(10_000, () -> host.tmpfs.incarnation != null), "SCRIPT", "h3 does not begin to join");
        stage.cell.journal.breakIt(host, -1);
        stage.cell.tap = (at, seen, nowNs, step) -> {
            if (step.events().stream().anyMatch(JournalEvent.ReleaseAwaited.class::isInstance)) {
                stage.cell.journal.breakIt(host, 1);
                stage.cell.tap = null;
            }
        };
        stage.must(stage.await(10_000, () -> stage.cell.tap == null), "SCRIPT", "h3 waits for no release");
        stage.run(200);
        host.agent.stop();
        stage.cell.journal.breakIt(host, -1);
        host.agent.start();
        return waitsForRelease(stage);
    }

    private static String waitsForRelease(Stage stage) {
        stage.must(stage.await(10_000, () -> stage.leaseLives(3)), "I7", "h3 does not join again");
        stage.run(3_000);
        stage.must(
                !PermitAttacks.mayStart(stage, Stage.VM, 1, 3), "QUARANTINE", "h3 takes a VM, and nobody released it");
        stage.ask(3, id -> new RequestObservation.ReleaseAsked(id, "coordinator", "operator", "looked at it"));
        stage.must(PermitAttacks.mayStart(stage, OTHER, 1, 3), "I7", "h3 takes no VM after its release");
        return stage.verdict();
    }

    static void endAtItsJoin(Stage stage, SimHost host, int afterCommands) {
        stage.cell.tap = (at, seen, nowNs, step) -> {
            if (at == host && step.events().stream().anyMatch(JournalEvent.HostJoined.class::isInstance)) {
                host.agent.kill(afterCommands);
                stage.cell.tap = null;
            }
        };
        stage.must(stage.await(10_000, () -> !host.agent.isUp()), "SCRIPT", host.id + " does not join");
    }

    /** Who is told of a fence that he has looked at already releases the host without another look. */
    private static String waitsAgain() {
        Stage stage = new Stage(awaitingRelease(), 42).vmOn(3);
        stage.powerOff(3);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is dead and not proven");
        stage.h(3).powerOn();
        stage.must(stage.await(10_000, () -> stage.leaseLives(3)), "I7", "h3 does not join again");
        stage.ask(3, id -> new RequestObservation.ReleaseAsked(id, "coordinator", "operator", "looked at it"));
        stage.vmOn(3).isolate(3, 1);
        stage.must(stage.await(15_000, () -> !stage.vmRunsOn(3)), "I3", "h3 is cut off and keeps its VM");
        stage.isolate(3, -1);
        stage.must(stage.await(15_000, () -> stage.leaseLives(3)), "I7", "h3 does not come back");
        List<StatusMessage.Alert> told = Alerts.withSubjects(
                Objects.requireNonNull(stage.h(3).agent.state()), stage.h(3).nowNs());
        boolean named =
                told.stream().anyMatch(alert -> String.valueOf(alert.text()).contains("(incarnation 2,"));
        stage.must(named, "QUARANTINE", "h3 waits because of its second life, and says " + told);
        return stage.verdict();
    }

    private static String backInOrder() {
        Stage stage = Stage.enforcing(awaitingRelease());
        stage.h(3).shutDown(10_000 * SimCell.MILLI);
        stage.must(stage.await(4_000, () -> stage.isProven(3)), "I7", "h3 is shut down and does not say so");
        stage.must(stage.await(30_000, () -> stage.leaseLives(3)), "I7", "h3 is up again and does not join");
        stage.run(3_000);
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 1, 3), "I7", "nobody fenced h3, and it takes no VM");
        return stage.verdict();
    }

    /** His word comes before the host knows that its barrier is on tmpfs; he was told yes, and asks no more. */
    private static String releasedSoon() {
        Stage stage = new Stage(awaitingRelease(), 42).vmOn(3);
        SimHost host = stage.h(3);
        stage.powerOff(3);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is dead and not proven");
        stage.cell.tap = (at, seen, nowNs, step) -> {
            if (step.events().stream().anyMatch(JournalEvent.ReleaseAwaited.class::isInstance)) {
                stage.cell.tap = null;
                host.agent.offer(new RequestObservation.ReleaseAsked(new ReplyId(0), "coordinator", "operator", "ok"));
            }
        };
        host.powerOn();
        stage.must(stage.await(10_000, () -> stage.leaseLives(3)), "I7", "h3 does not join again");
        stage.run(3_000);
        stage.must(stage.cell.tap == null, "SCRIPT", "h3 waits for no release");
        stage.must(PermitAttacks.mayStart(stage, OTHER, 1, 3), "I7", "h3 was released and takes no VM");
        return stage.verdict();
    }

    private static String storm() {
        Stage stage = new Stage(Schedule.configs(5, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 1, false), 42);
        stage.powerOff(1);
        stage.must(stage.await(20_000, () -> stage.isClaimed(1)), "I7", "the first host is not claimed");
        stage.powerOff(4);
        stage.run(30_000);
        stage.must(stage.claimOn(4).isEmpty(), "I6", "the storm guard lets a second claim through");
        for (int agent : new int[] {2, 3, 5}) {
            told(stage, agent, 4, incarnation(stage, 4), false);
        }
        stage.run(10_000);
        stage.must(stage.claimOn(4).isEmpty(), "I6", "a word that does not say so passes the storm guard");
        for (int agent : new int[] {2, 3, 5}) {
            told(stage, agent, 4, incarnation(stage, 4), true);
        }
        stage.must(stage.await(10_000, () -> isProvenByWord(stage, 4)), "I7", "the guard cannot be overridden");
        return stage.verdict();
    }
}
