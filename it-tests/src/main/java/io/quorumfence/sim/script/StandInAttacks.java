package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.REBOOT;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.world.SimCell.MILLI;

import io.quorumfence.agent.fencing.core.Alerts;
import io.quorumfence.config.Profile;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Schedules in which stand-ins speak for hosts whose agents are away (rule 21). */
final class StandInAttacks {
    private static final long TEN_MINUTES_MS = 600_000;

    private StandInAttacks() {}

    static List<Attack> all() {
        return Stream.of(
                        away(),
                        StallAttacks.all(),
                        AgentlessAttacks.all(),
                        StandInVoteAttacks.all(),
                        StoppedAgentAttacks.all())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Attack> away() {
        return List.of(
                new Attack("AWAY", "one agent is stopped, and returns", StandInAttacks::one),
                new Attack("AWAYALL", "all agents stop or pause while the storage hangs", StandInAttacks::everyone),
                new Attack("AWAYLOOP", "all agents crash again and again", StandInAttacks::loops),
                new Attack("AWAYDIES", "a host without its agent loses power", StandInAttacks::dies),
                new Attack("AWAYCUT", "a host without its agent reaches only a minority", StandInAttacks::cut),
                new Attack("AWAYLATE", "its peers answer again after its lease has ended", StandInAttacks::late),
                new Attack("AWAYGONE", "only a host that does not count answers it", StandInAttacks::gone),
                new Attack("AWAYPROMISE", "a promiser's agent ends", StandInAttacks::promise),
                new Attack("AWAYOLDER", "a downgraded agent promises, and ends", () -> older(host -> {})),
                new Attack("AWAYSTALE", "the same, and a new agent ends at once", () -> older(StandInAttacks::blink)),
                new Attack("AWAYLATCHED", "a latched host's agent ends", StandInAttacks::latched),
                new Attack("AWAYLAPSED", "an empty host without its agent loses its lease", StandInAttacks::lapsed),
                new Attack("AWAYDISARMED", "an agent disarms, and ends", StandInAttacks::disarmed),
                new Attack("AWAYFROZEN", "a whole host freezes for a moment", StandInAttacks::frozen),
                new Attack("AWAYSLOW", "an agent that reads no notes stalls, then for good", StandInAttacks::slow),
                new Attack("AWAYEMPTY", "agents pause in a cell without, then with a VM", StandInAttacks::empty),
                new Attack("AWAYALONE", "an agent pauses on a host without peers", StandInAttacks::alone),
                new Attack("AWAYCONFIRM", "one of three is away, and another dies", StandInAttacks::confirm));
    }

    static Stage stage(int hosts) {
        return new Stage(Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), STOP_VMS, hosts, false), 42, true);
    }

    private static Stage allBusy(int hosts) {
        Stage stage = stage(hosts);
        stage.cell.hosts().forEach(host -> host.adopt(new VmId(new UUID(8, host.index))));
        stage.run(4_000);
        return stage;
    }

    private static String untouched(Stage stage) {
        stage.cell.hosts().forEach(host -> host.agent.start());
        stage.run(10_000);
        for (SimHost host : stage.cell.hosts()) {
            boolean same = host.boots == 1 && !host.vms.isEmpty() && host.holdsLease();
            stage.must(same, "I5", host.id + " lost its VM or its lease while agents were away");
        }
        return stage.verdict();
    }

    static List<String> alerts(Stage stage, int number) {
        SimHost host = stage.h(number);
        return Alerts.withSubjects(Objects.requireNonNull(host.agent.state()), host.nowNs()).stream()
                .map(StatusMessage.Alert::code)
                .toList();
    }

    private static String one() {
        Stage stage = allBusy(3);
        stage.h(3).agent.stop();
        stage.run(3_000);
        stage.must(alerts(stage, 1).isEmpty(), "ALERT", "an ordinary restart raises " + alerts(stage, 1));
        stage.run(30_000);
        stage.must(alerts(stage, 1).equals(List.of("agent-away")), "ALERT", "h1 tells of " + alerts(stage, 1));
        stage.must(stage.claimOn(3).isEmpty(), "I5", "h3 is claimed although its stand-in is heard");
        untouched(stage);
        stage.must(alerts(stage, 1).isEmpty(), "ALERT", "after the agent's return h1 tells of " + alerts(stage, 1));
        return stage.verdict();
    }

    /** The second pause begins just before the first is over, and h3's agent has then missed its majority. */
    private static String everyone() {
        Stage stage = allBusy(3);
        stage.cell.hosts().forEach(host -> stage.cell.hangAll(host, 1));
        stage.h(1).agent.pause(Fault.FOR_GOOD, 0);
        stage.h(2).agent.pause(Fault.FOR_GOOD, 0);
        stage.run(1_500);
        stage.h(3).agent.pause(Fault.FOR_GOOD, 0);
        stage.run(10_000);
        stage.cell.hosts().forEach(host -> host.agent.stop());
        stage.run(TEN_MINUTES_MS);
        stage.cell.hosts().forEach(host -> stage.cell.hangAll(host, -1));
        return untouched(stage);
    }

    private static String loops() {
        Stage stage = allBusy(3);
        for (int crash = 0; crash < 90; crash++) {
            SimHost host = stage.h(1 + crash % 3);
            host.agent.stop();
            host.after(700 * MILLI, () -> blink(host));
            stage.run(300);
        }
        stage.run(1_000);
        return untouched(stage);
    }

    /** An agent takes the lock, and dies before its first step. */
    private static void blink(SimHost host) {
        host.standIn.agentStarts();
    }

    private static String dies() {
        Stage stage = stage(3).vmOn(3);
        stage.h(3).agent.stop();
        stage.run(20_000);
        stage.powerOff(3);
        long budgetMs = Profile.FAST.budget().toMillis();
        stage.must(stage.await(budgetMs, () -> stage.isProven(3)), "I7", "h3 is not proven within the budget");
        return stage.verdict();
    }

    /** h4 keeps hearing h5, and h5 answers each round on two planes. */
    private static String cut() {
        Stage stage = new Stage(Schedule.configs(5, 1, 2, Profile.FAST.deadlines(), STOP_VMS, 5, false), 42, true);
        stage.vmOn(4).h(4).agent.stop();
        stage.run(5_000);
        for (int other = 1; other <= 3; other++) {
            stage.part(4, other, 1);
            stage.part(5, other, 1);
        }
        stage.must(stage.await(12_000, () -> !stage.vmRunsOn(4)), "I3", "h4 has no majority, and its VM runs on");
        return stage.verdict();
    }

    /** Between the end of the lease and the keeper's expiry. No peer can claim it, for the storage hangs. */
    private static String late() {
        Stage stage = stage(3).vmOn(3);
        SimHost host = stage.h(3);
        stage.cell.hosts().forEach(any -> stage.cell.hangAll(any, 1));
        host.agent.stop();
        stage.run(2_000);
        stage.cell.cutAll(host, 1);
        stage.await(7_000, () -> host.nowNs() > host.tmpfs.leaseEndNs + 100 * MILLI);
        stage.cell.cutAll(host, -1);
        stage.must(stage.await(9_000, () -> !stage.vmRunsOn(3)), "I3", "the lease of h3 had ended, and lives again");
        return stage.verdict();
    }

    /** h3's handover counts h1, h2 and h3. Then h4 returns, and is the only one that h3 reaches. */
    private static String gone() {
        Stage stage = new Stage(Schedule.configs(4, 1, 1, Profile.FAST.deadlines(), REBOOT, 4, false), 42, true);
        stage.h(4).adopt(new VmId(new UUID(8, 4)));
        stage.vmOn(3).powerOff(4);
        stage.must(stage.await(30_000, () -> stage.isGone(4)), "I7", "h4 stays counted");
        stage.run(2_000);
        stage.h(3).agent.stop();
        stage.h(4).powerOn();
        stage.run(10_000);
        stage.part(3, 1, 1);
        stage.part(3, 2, 1);
        stage.must(stage.await(12_000, () -> !stage.vmRunsOn(3)), "I3", "h3 renews by a host that it does not count");
        return stage.verdict();
    }

    /** h3 is cut off and h2 has promised. Then h2's agent ends, and h3 reaches h2 again within its lease. */
    private static String promise(Stage stage, Consumer<SimHost> afterwards) {
        stage.cell.lock.hold(stage.h(1), stage.h(3).id);
        stage.isolate(3, 1);
        stage.must(stage.await(8_000, () -> stage.workOn(3, 1).equals("CLIMBING")), "I7", "h1 gets no promise");
        stage.h(2).agent.stop();
        stage.h(2).standIn.nextAgentIsOlder = false;
        afterwards.accept(stage.h(2));
        stage.part(2, 3, -1);
        stage.must(stage.await(15_000, () -> stage.isProven(3)), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }

    private static String promise() {
        return promise(stage(3).vmOn(3), host -> {});
    }

    /** The stand-in of h2 has a handover from before the downgrade, which knows of no promise. */
    private static String older(Consumer<SimHost> afterwards) {
        Stage stage = stage(3).vmOn(3);
        stage.h(2).standIn.nextAgentIsOlder = true;
        stage.restartAgent(2, 3_000);
        stage.run(4_000);
        return promise(stage, afterwards);
    }

    /** Its agent dies within the step that latches, before it has emptied the handover. */
    private static String latched() {
        for (int commands = 1; commands <= 2; commands++) {
            Stage stage =
                    Stage.enforcing(Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 3, false), true);
            stage.h(3).agent.kill(commands);
            stage.h(3).goDown();
            stage.run(1_000);
            if (!stage.verdict().isEmpty()) {
                return stage.verdict();
            }
        }
        return "";
    }

    /** h2 is unarmed, and its lease runs out. Then h4 reaches only h2 and h5, and h2 only h4. */
    private static String lapsed() {
        Stage stage = stage(5).vmOn(4);
        stage.cell.hosts().forEach(host -> stage.cell.hangAll(host, 1));
        stage.h(2).agent.stop();
        stage.cell.cutAll(stage.h(2), 1);
        stage.run(8_000);
        stage.part(2, 4, -1);
        stage.part(4, 1, 1);
        stage.part(4, 3, 1);
        stage.must(stage.await(12_000, () -> !stage.vmRunsOn(4)), "I3", "h4 renews by a host that has no lease");
        return stage.verdict();
    }

    private static String disarmed() {
        Stage stage = stage(3).vmOn(3);
        SimHost host = stage.h(3);
        host.vms.stop(Stage.VM);
        stage.must(stage.await(9_000, () -> !host.keeper.isBounded()), "I7", "h3 has no VM, and stays armed");
        host.agent.stop();
        stage.run(10_000);
        stage.must(!host.keeper.isBounded() && host.standIn.speaks(), "RULE21", "the stand-in arms h3, or is silent");
        return stage.verdict();
    }

    /** The agent wakes a moment after the stand-in. The keeper has not frozen. */
    private static String frozen() {
        Stage stage = allBusy(3);
        SimHost host = stage.h(3);
        long patienceMs = 2 * Profile.FAST.deadlines().self().toMillis();
        host.agent.pause((patienceMs + 1_200) * MILLI, 0);
        stage.run(patienceMs - 1_700);
        host.freeze(2_600 * MILLI, false);
        host.keeper.resume();
        stage.run(5_000);
        stage.must(host.standIn.kills == 0, "RULE21", "the stand-in kills an agent for a pause of the whole host");
        return untouched(stage);
    }

    private static String slow() {
        Stage stage = allBusy(3);
        SimHost host = stage.h(3);
        stage.cell.hosts().forEach(any -> stage.cell.hangAll(any, 1));
        host.standIn.nextAgentReadsNoNotes = true;
        stage.restartAgent(3, 1_000);
        host.agent.pause(3_000 * MILLI, 0);
        stage.run(6_000);
        stage.must(host.standIn.kills == 0, "RULE21", "the stand-in kills an agent that starts slowly");
        host.agent.pause(Fault.FOR_GOOD, 0);
        stage.run(20_000);
        return untouched(stage);
    }

    /** The one host with a VM needs the stand-ins of the empty ones. */
    private static String empty() {
        Stage stage = stage(3);
        stage.h(1).agent.pause(5_000 * MILLI, 0);
        stage.run(12_000);
        stage.must(stage.h(1).standIn.kills == 0, "RULE21", "the stand-in kills an agent, and no VM depends on it");
        stage.vmOn(3).cell.hosts().forEach(host -> host.agent.pause(Fault.FOR_GOOD, 0));
        stage.cell.hosts().forEach(host -> stage.cell.hangAll(host, 1));
        stage.run(20_000);
        stage.must(stage.vmRunsOn(3), "I5", "h3 lost its VM to a pause of all agents");
        return stage.verdict();
    }

    /** A successor might need longer than the pause does. */
    private static String alone() {
        Stage stage = allBusy(2);
        stage.part(1, 2, 1);
        stage.run(10_000);
        stage.h(2).agent.pause(3_500 * MILLI, 0);
        stage.run(5_000);
        stage.must(stage.h(2).standIn.kills == 0, "RULE21", "the stand-in kills an agent that it cannot replace");
        return stage.verdict();
    }

    /** The stand-in does not vote, and one agent is no blocking set of three. So it takes an operator. */
    private static String confirm() {
        Stage stage = allBusy(3);
        stage.h(2).standIn.withholdsVote = true;
        stage.h(2).agent.stop();
        stage.run(8_000);
        stage.powerOff(3);
        stage.run(20_000);
        stage.must(!stage.isProven(3), "I5", "h3 is proven by one host's opinion");
        ReplyCommand reply = stage.ask(
                1,
                id -> new RequestObservation.ConfirmDeadAsked(
                        id,
                        "coordinator",
                        "operator",
                        "no power",
                        stage.h(3).id,
                        OperatorAttacks.incarnation(stage, 3),
                        false));
        stage.must(reply instanceof ReplyCommand.ReplyConfirmed, "I7", "the confirmation is answered " + reply);
        stage.must(stage.await(10_000, () -> stage.isProven(3)), "I7", "h3 is confirmed dead, and not proven");
        stage.run(15_000);
        stage.must(!stage.h(2).vms.isEmpty(), "I5", "h2 reaches h1, and has lost its VM");
        return stage.verdict();
    }
}
