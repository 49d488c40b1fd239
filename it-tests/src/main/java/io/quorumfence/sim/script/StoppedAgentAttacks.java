package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InstalledCell.attack;

import io.quorumfence.agent.fencing.core.Alerts;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.Objects;

/** Schedules in which an agent stays away while VMs end, or while other hosts leave and return. */
final class StoppedAgentAttacks {
    private static final long LONG_MS = 90_000;

    private StoppedAgentAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("owner-stop", "an operator stops an agent, then its VM", 3, StoppedAgentAttacks::ownerStop),
                attack("owner-stop-forgotten", "a later agent crashes", 3, StoppedAgentAttacks::forgotten),
                attack("owner-stop-fence", "an operator has that host fenced", 3, StoppedAgentAttacks::ordered),
                attack("stale-count", "two hosts return, and a stand-in's peer leaves", 4, StoppedAgentAttacks::stale),
                attack("stale-count-minority", "the stand-in reaches one of those", 4, StoppedAgentAttacks::minority),
                attack("summon", "h1's agent is stopped, and h2 dies 40 s later", 2, cell -> away(cell, 40_000)),
                attack("summon-soon", "the same, 2 s later", 2, cell -> away(cell, 2_000)),
                attack("summon-after", "h2 dies, and h1's agent is stopped 2 s later", 2, cell -> dead(cell, 2_000)),
                attack("summon-late", "the same, 40 s later", 2, cell -> dead(cell, 40_000)));
    }

    static void mustAlert(InstalledCell cell, int number, String part) {
        SimHost host = cell.h(number);
        String said = Alerts.withSubjects(Objects.requireNonNull(host.agent.state()), host.nowNs())
                .toString();
        cell.stage.must(said.contains(part), "ALERT", "h" + number + " tells of " + said);
    }

    private static void ownerStop(InstalledCell cell) {
        cell.h(1).standIn.operatorStopsAgent();
        cell.run(60_000);
        cell.h(1).vms.stop(DefaultCell.vmOf(1));
        cell.mustKeepVms(LONG_MS, 2, 3);
        cell.h(1).agent.start();
        cell.mustKeepVms(LONG_MS, 2, 3);
        cell.stage.must(!cell.recovery.runs(DefaultCell.vmOf(1)), "STOP", "the VM that its owner stopped runs");
        cell.stage.must(cell.stage.claimOn(1).isEmpty() && cell.h(1).boots == 1, "I5", "h1 was fenced");
    }

    private static void forgotten(InstalledCell cell) {
        cell.h(1).standIn.operatorStopsAgent();
        cell.run(5_000);
        cell.h(1).agent.start();
        cell.run(5_000);
        cell.h(1).agent.stop();
        cell.run(40_000);
        cell.h(1).vms.crash(DefaultCell.vmOf(1));
        cell.stage.must(cell.stage.await(35_000, () -> cell.stage.isProven(1)), "I7", "h1 is not fenced");
    }

    /** The stand-in loses its majority, and must not have the agent started. */
    private static void ordered(InstalledCell cell) {
        cell.h(1).standIn.operatorStopsAgent();
        cell.run(15_000);
        for (int agent : List.of(2, 3)) {
            cell.stage.ask(agent, id -> new RequestObservation.FenceAsked(id, cell.h(1).id, "ann", "dead disk"));
        }
        cell.stage.must(cell.stage.await(30_000, () -> cell.stage.isProven(1)), "I7", "h1 is not fenced");
    }

    /** The handover of h1 counts h1 and h2. */
    private static void shrinkAndGrow(InstalledCell cell) {
        cell.shutDown(3);
        cell.shutDown(4);
        cell.h(1).agent.stop();
        cell.h(3).powerOn();
        cell.h(4).powerOn();
        cell.run(40_000);
    }

    private static void stale(InstalledCell cell) {
        shrinkAndGrow(cell);
        mustAlert(cell, 3, "while it reaches 3 of 4 hosts, itself included. Its VMs");
        cell.shutDown(2);
        cell.mustKeepVms(LONG_MS, 1);
        cell.stage.must(cell.h(1).boots == 1, "STOP", "h1 was reset");
    }

    /** h1 and h3 are no majority of either count. */
    private static void minority(InstalledCell cell) {
        shrinkAndGrow(cell);
        cell.stage.part(1, 2, 1);
        cell.stage.part(1, 4, 1);
        boolean ended = cell.stage.await(20_000, () -> !cell.h(1).vms.isRunning(DefaultCell.vmOf(1)));
        cell.stage.must(ended, "I3", "h1 has no majority, and its VM runs on");
    }

    private static void away(InstalledCell cell, long apartMs) {
        cell.h(1).standIn.operatorStopsAgent();
        cell.run(apartMs);
        cell.stage.powerOff(2);
        mustRunBoth(cell);
    }

    private static void dead(InstalledCell cell, long apartMs) {
        cell.stage.powerOff(2);
        cell.run(apartMs);
        cell.h(1).standIn.operatorStopsAgent();
        mustRunBoth(cell);
    }

    /** The new agent counts the silence of h2 from its own start. The second wait outlasts a lone host's lease. */
    private static void mustRunBoth(InstalledCell cell) {
        cell.mustMove(2, 35_000);
        cell.run(2_000);
        cell.mustKeepVms(240_000, 1);
        cell.stage.must(cell.h(1).boots == 1 && cell.h(1).agent.isUp(), "STOP", "h1 was reset, or has no agent");
    }
}
