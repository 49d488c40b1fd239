package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InstalledCell.attack;
import static io.quorumfence.sim.world.SimCell.MILLI;

import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;

/** Schedules in which a stand-in speaks beside an agent that is stalled, starting or cannot be killed (rule 21). */
final class StallAttacks {
    private static final long SECOND = 1_000 * MILLI;

    private StallAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("stall-at-start", "each new agent is short of CPU", 3, StallAttacks::atStart),
                attack("stall-on-disk", "an agent hangs on its disk and cannot be killed", 2, StallAttacks::onDisk),
                attack("stall-in-turn", "the two agents of a majority stall in turn", 3, StallAttacks::inTurn),
                attack("stall-before-expiry", "an agent wakes with an old expiry", 3, StallAttacks::beforeExpiry),
                attack("stall-before-hold", "an agent stalls as its hold begins", 3, StallAttacks::beforeHold),
                attack("stall-before-beat", "an agent stalls before it publishes a hold", 3, StallAttacks::beforeBeat),
                attack("stall-then-hold", "an agent wakes, and begins a hold", 3, StallAttacks::thenHold),
                attack("stall-of-witnesses", "only stand-ins heard a host's last rounds", 3, StallAttacks::witnesses));
    }

    /** The first agent stalls for longer than a lease, again and again. The later ones need 50 s for a step. */
    private static void atStart(InstalledCell cell) {
        SimHost host = cell.h(1);
        cell.stage.restartAgent(1, 500);
        for (int stall = 0; stall < 5; stall++) {
            host.agent.pause(15 * SECOND, 0);
            cell.mustKeepVms(15_100, 1, 2, 3);
        }
        cell.stage.must(host.standIn.kills == 0, "RULE21", "the stand-in kills an agent that makes progress");
        for (int agent = 0; agent < 3; agent++) {
            host.agent.pause(50 * SECOND, 0);
            cell.stage.await(60_000, host.agent::isResponsive);
        }
        cell.mustKeepVms(10_000, 1, 2, 3);
        cell.stage.must(host.standIn.kills == 2, "RULE21", host.standIn.kills + " agents were killed, not two");
        cell.stage.must(StandInAttacks.alerts(cell.stage, 1).contains("agent-hangs"), "ALERT", "no kill is reported");
        cell.stage.powerOff(3);
        cell.mustMove(3, 30_000);
    }

    /** h2 has no storage, so it needs the acknowledgements of h1's stand-in. */
    private static void onDisk(InstalledCell cell) {
        cell.stage.hangStorages(2, 1);
        cell.h(1).agent.hangOnDisk(180 * SECOND);
        cell.mustKeepVms(200_000, 1, 2);
        boolean replaced = cell.h(1).standIn.kills == 1 && cell.h(1).agent.isResponsive();
        cell.stage.must(replaced, "RULE21", "the hung agent was not replaced");
    }

    private static void inTurn(InstalledCell cell) {
        cell.stage.powerOff(3);
        cell.run(40_000);
        for (long gapMs = 500; gapMs <= 4_500; gapMs += 1_000) {
            cell.stage.restartAgent(2, 500);
            cell.run(5_000);
            cell.h(1).agent.hangOnDisk(30 * SECOND);
            cell.run(gapMs);
            cell.h(2).agent.pause(30 * SECOND, 0);
            cell.mustKeepVms(35_000, 1, 2);
        }
    }

    private static void beforeExpiry(InstalledCell cell) {
        cell.h(1).agent.pauseBefore(LocalCommand.SetExpiry.class::isInstance, 18 * SECOND);
        cell.mustKeepVms(40_000, 1, 2, 3);
    }

    /** The stand-in's requests are the last that the peers have of h1. */
    private static void beforeHold(InstalledCell cell) {
        SimHost host = cell.h(1);
        host.agent.pauseBefore(
                command ->
                        command instanceof LocalCommand.SetExpiry set && set.leaseEndNs() > host.nowNs() + 60 * SECOND,
                6 * SECOND);
        holdAlone(cell);
        cell.run(5_000);
        cell.stage.isolate(1, 1);
        cell.mustKeepVms(60_000, 1);
    }

    /** The beats that h1 had prepared land behind the stand-in's requests, and no later one does. */
    private static void beforeBeat(InstalledCell cell) {
        SimHost host = cell.h(1);
        host.agent.pauseBefore(LocalCommand.AnnounceLease.class::isInstance, 6 * SECOND);
        holdAlone(cell);
        cell.run(5_000);
        cell.stage.cell.cutAll(host, 1);
        host.agent.pauseBefore(
                command -> {
                    if (command instanceof StorageCommand.BeatRound beat) {
                        cell.stage.hang(1, host.config.storageIds().indexOf(beat.storage()), 1);
                    }
                    return false;
                },
                0);
        cell.mustMove(1, 200_000);
    }

    private static void thenHold(InstalledCell cell) {
        cell.h(1).agent.pause(5 * SECOND, 0);
        cell.run(6_000);
        holdAlone(cell);
        cell.run(3_000);
        cell.stage.isolate(1, 1);
        cell.mustKeepVms(60_000, 1);
    }

    /** Peers that are on hold themselves would fence nobody. */
    private static void holdAlone(InstalledCell cell) {
        cell.run(10_000);
        SimCell world = cell.stage.cell;
        world.calls.call(
                world.faults.gates(),
                cell.h(1),
                id -> new RequestObservation.HoldAsked(id, 120_000, "operator"),
                reply -> {});
    }

    /** The agents wake with no trace of those rounds, because their sockets were full. */
    private static void witnesses(InstalledCell cell) {
        cell.stage.hangStorages(3, 1);
        cell.run(5_000);
        for (SimHost host : List.of(cell.h(1), cell.h(2))) {
            host.agent.pause(19 * SECOND, 0);
        }
        cell.run(18_900);
        cell.stage.cell.cutAll(cell.h(3), 1);
        cell.h(3).agent.stop();
        cell.run(50);
        cell.h(1).agent.loseDatagrams();
        cell.h(2).agent.loseDatagrams();
        cell.mustMove(3, 60_000);
    }
}
