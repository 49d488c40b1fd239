package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InstalledCell.attack;

import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.function.Predicate;

/** Schedules in which a host stays without an agent, and lives by its stand-in (rule 27). */
final class AgentlessAttacks {
    private static final long LONG_MS = 90_000;

    private AgentlessAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("agentless-vms-gone", "a host loses its agent, storages and VM", 3, AgentlessAttacks::vmsGone),
                attack("agentless-one-of-two", "the same in a cell of two", 2, AgentlessAttacks::vmsGone),
                attack("agentless-empty", "an empty host loses its agent", 2, AgentlessAttacks::empty),
                attack("agentless-needed", "a peer needs the host that lost its VM", 4, AgentlessAttacks::needed),
                attack("agentless-ordered", "an operator has the host fenced", 3, AgentlessAttacks::ordered),
                attack("agentless-permit", "an agent ends under a direct permit", 5, AgentlessAttacks::permit),
                attack("agentless-permit-ordered", "the same, just before the start", 5, AgentlessAttacks::beforeStart),
                attack("agentless-permit-used", "the same, just after the start", 5, AgentlessAttacks::used),
                new Attack("agentless-granted", "an agent ends before it redeems a permit", AgentlessAttacks::granted));
    }

    private static void vmsGone(InstalledCell cell) {
        cell.h(1).agent.stop();
        loseStorages(cell);
        cell.mustKeepVms(LONG_MS, 1, 2);
        cell.h(1).vms.crash(DefaultCell.vmOf(1));
        cell.mustMove(1, 35_000);
        cell.mustKeepVms(20_000, 2);
    }

    /** h1 then cannot rejoin and take its VM back. No beat is in flight, which would land late and delay the proof. */
    private static void loseStorages(InstalledCell cell) {
        cell.run(1_000);
        cell.stage.hangStorages(1, 1);
    }

    /** h2 needs it once the storages hang. */
    private static void empty(InstalledCell cell) {
        cell.empty(1);
        cell.h(1).agent.stop();
        cell.run(LONG_MS);
        cell.stage.must(cell.stage.claimOn(1).isEmpty(), "I5", "h1 has lost no VM, and is claimed");
        cell.stage.hangStorages(2, 1);
        cell.mustKeepVms(LONG_MS, 2);
    }

    /** h4 has no network and h2 no storage, so h2 needs h1 for its majority. */
    private static void needed(InstalledCell cell) {
        cell.stage.hangStorages(2, 1);
        cell.stage.cell.cutAll(cell.h(4), 1);
        cell.h(1).agent.stop();
        loseStorages(cell);
        cell.h(1).vms.crash(DefaultCell.vmOf(1));
        cell.mustKeepVms(LONG_MS, 2, 3, 4);
        mustAnswer(cell, 3, "host-needed");
        cell.stage.hangStorages(2, -1);
        cell.stage.cell.cutAll(cell.h(4), -1);
        cell.mustMove(1, 40_000);
    }

    private static void ordered(InstalledCell cell) {
        mustAnswer(cell, 2, "agent-not-away");
        cell.h(1).agent.stop();
        cell.h(3).agent.stop();
        cell.run(15_000);
        mustAnswer(cell, 2, "host-needed");
        cell.h(3).agent.start();
        cell.run(8_000);

        // An agent that returns ends the order.
        mustAnswer(cell, 2, "");
        mustAnswer(cell, 3, "");
        cell.h(1).agent.start();
        cell.run(3_000);
        cell.h(1).agent.hangOnDisk(600_000 * SimCell.MILLI);
        loseStorages(cell);
        cell.mustKeepVms(30_000, 1, 2, 3);

        mustAnswer(cell, 2, "");
        mustAnswer(cell, 3, "");
        cell.mustMove(1, 30_000);
    }

    /** @param code of the refusal; empty if the agent has to accept the order to fence h1 */
    private static void mustAnswer(InstalledCell cell, int agent, String code) {
        ReplyCommand reply =
                cell.stage.ask(agent, id -> new RequestObservation.FenceAsked(id, cell.h(1).id, "ann", "dead disk"));
        boolean right = reply instanceof ReplyCommand.ReplyRefused no
                ? no.code().equals(code)
                : reply != null && code.isEmpty();
        cell.stage.must(right, "RULE27", "h" + agent + " answers " + reply);
    }

    private static void permit(InstalledCell cell) {
        endDestination(cell, ReplyCommand.ReplyPermit.class::isInstance);
        cell.mustMove(1, 45_000);
        mustKeepHosts(cell);
    }

    private static void beforeStart(InstalledCell cell) {
        endDestination(
                cell,
                command -> command instanceof LocalCommand.ListUnusedPermits list
                        && list.earlier().isEmpty());
        cell.mustMove(1, 45_000);
        mustKeepHosts(cell);
    }

    /** No beat names the VM, so the peers ask about its permit. */
    private static void used(InstalledCell cell) {
        endDestination(
                cell,
                command -> command instanceof StorageCommand.BeatRound round
                        && round.beat().vms().names(DefaultCell.vmOf(1)));
        cell.mustMove(1, 5_000);
        cell.run(LONG_MS);
        cell.stage.must(
                cell.stage.record().openPermits(DefaultCell.vmOf(1)).size() == 1,
                "I2",
                "the VM runs without its permit");
        mustKeepHosts(cell);
    }

    /** A cloud's permit, which recovery would not take back. */
    private static String granted() {
        Stage stage = new Stage(DefaultCell.configs(5, Profile.FAST, SelfFenceAction.STOP_VMS, false), 42, true);
        stage.vmOn(1).powerOff(1);
        stage.await(30_000, () -> stage.isProven(1));
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        ReplyCommand reply = stage.ask(
                3,
                id -> new RequestObservation.GrantAsked(
                        id, "cloud", Stage.VM, stage.h(1).id, stage.h(2).id, proof, 10_000));
        stage.must(reply instanceof ReplyCommand.ReplyPermit, "I7", "no permit: " + reply);
        stage.h(2).agent.stop();
        stage.run(15_000);
        stage.must(stage.record().openPermits(Stage.VM).isEmpty(), "I7", "the permit of h2 does not expire");
        return stage.verdict();
    }

    /** h1 dies. The first agent that is about to carry out such a command ends. */
    private static void endDestination(InstalledCell cell, Predicate<Command> before) {
        List<SimHost> others = cell.stage.cell.hosts().subList(1, 5);
        cell.stage.powerOff(1);
        others.forEach(host -> host.agent.pauseBefore(before, 1_000 * SimCell.MILLI));
        boolean paused = cell.stage.await(40_000, () -> others.stream().anyMatch(host -> !host.agent.isResponsive()));
        cell.stage.must(paused, "I7", "no host has got a permit");
        others.forEach(host -> host.agent.spare());
        others.stream().filter(host -> !host.agent.isResponsive()).forEach(host -> host.agent.stop());
    }

    private static void mustKeepHosts(InstalledCell cell) {
        cell.stage.cell.hosts().forEach(host -> host.agent.start());
        cell.mustKeepVms(20_000, 2, 3, 4, 5);
    }
}
