package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InstalledCell.attack;

import io.quorumfence.agent.fencing.core.StatusReport;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Schedules in which a stand-in gives the opinion and the promise that a failover needs (rule 21). */
final class StandInVoteAttacks {
    /** From the death to the VM's start. A new stand-in adds the time since the death, by rule 2. */
    private static final long USUAL_MS = 27_000;

    private StandInVoteAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("agentless-voter", "h2 has no agent, and h1 dies 40 s later", 3, cell -> away(cell, 40_000)),
                attack("agentless-voter-soon", "the same, 2 s later", 3, cell -> away(cell, 2_000)),
                attack("agentless-voter-after", "h1 dies, and h2's agent 2 s later", 3, cell -> dead(cell, 2_000)),
                attack("agentless-voter-midway", "the same, 8 s later", 3, cell -> dead(cell, 8_000)),
                attack("agentless-voter-late", "the same, 40 s later", 3, cell -> dead(cell, 40_000)),
                attack("agentless-voters", "three of five hosts have no agent", 5, StandInVoteAttacks::three),
                attack("agentless-voter-sees", "only the stand-in hears h1", 3, StandInVoteAttacks::sees),
                attack("agentless-voter-age", "the stand-in hears h1 last", 3, StandInVoteAttacks::age),
                attack("agentless-voter-new", "an agent hears h1 last, and ends", 3, StandInVoteAttacks::agentsAge),
                attack("agentless-voter-mute", "the stand-in may not vote", 3, StandInVoteAttacks::mute),
                new Attack("agentless-promise", "h3 reaches a stand-in that has promised", () -> kept(host -> {})),
                new Attack(
                        "agentless-promise-agent",
                        "the same, and an agent starts",
                        () -> kept(host -> {
                            host.standIn.withholdsVote = true;
                            host.agent.start();
                        })),
                new Attack(
                        "agentless-promise-restart",
                        "the same, and the stand-in restarts",
                        () -> kept(host -> host.standIn.restart())));
    }

    private static void away(InstalledCell cell, long apartMs) {
        cell.h(2).agent.stop();
        cell.run(apartMs);
        cell.stage.powerOff(1);
        cell.mustMove(1, USUAL_MS);
        mustKeepOthers(cell);
    }

    private static void dead(InstalledCell cell, long apartMs) {
        cell.stage.powerOff(1);
        cell.run(apartMs);
        cell.h(2).agent.stop();
        cell.mustMove(1, USUAL_MS);
        mustKeepOthers(cell);
    }

    private static void mustKeepOthers(InstalledCell cell) {
        cell.run(2_000);
        cell.mustKeepVms(20_000, 2, 3);
        cell.h(2).agent.start();
        cell.mustKeepVms(20_000, 2, 3);
    }

    private static void three(InstalledCell cell) {
        List.of(2, 3, 4).forEach(host -> cell.h(host).agent.stop());
        cell.run(15_000);
        StoppedAgentAttacks.mustAlert(cell, 5, "its VMs are still recovered");
        SimHost h5 = cell.h(5);
        long voting = StatusReport.message(
                        Objects.requireNonNull(h5.agent.state()), null, UnaryOperator.identity(), null, h5.nowNs())
                .hosts()
                .stream()
                .filter(host -> host instanceof StatusMessage.Peer peer && Boolean.TRUE.equals(peer.standInVotes()))
                .count();
        cell.stage.must(voting == 3, "ALERT", "the status of h5 shows " + voting + " stand-ins that vote");
        cell.stage.powerOff(1);
        cell.mustMove(1, USUAL_MS);
    }

    /** h1 has no storage and no link to h3, and renews its lease by h2. */
    private static void parted(InstalledCell cell) {
        cell.stage.hangStorages(1, 1);
        cell.stage.part(1, 3, 1);
        cell.mustKeepVms(40_000, 1, 2, 3);
        cell.stage.must(cell.stage.claimOn(1).isEmpty(), "I5", "h2 sees h1, and h1 is claimed");
    }

    private static void sees(InstalledCell cell) {
        cell.h(2).agent.stop();
        parted(cell);
    }

    private static void age(InstalledCell cell) {
        sees(cell);
        mustWaitFromNow(cell);
    }

    private static void agentsAge(InstalledCell cell) {
        parted(cell);
        cell.h(2).agent.stop();
        mustWaitFromNow(cell);
    }

    /** Only the age in h2's promise tells h3 when h1 last renewed its lease. Nothing but the watchdog ends its VM. */
    private static void mustWaitFromNow(InstalledCell cell) {
        cell.stage.part(1, 2, 1);
        cell.h(1).vms.stuckOnKill = true;
        cell.stage.cell.ssh.cut(cell.h(3), cell.h(1), true);
        cell.stage.must(!cell.stage.await(22_000, () -> cell.stage.isProven(1)), "I2", "h1 is proven too early");
        cell.mustMove(1, 8_000);
    }

    /** With early fencing, h2's stand-in promises while the lease of h3 still runs. Then h3 reaches h2 again. */
    private static String kept(Consumer<SimHost> afterwards) {
        Stage stage = StandInAttacks.stage(3).vmOn(3);
        stage.h(2).agent.stop();
        stage.run(3_000);
        stage.isolate(3, 1);
        stage.must(stage.await(8_000, () -> stage.workOn(3, 1).equals("CLIMBING")), "I7", "h1 gets no promise");
        stage.hangStorages(2, 1); // an agent there shall not learn of the claim from the record
        afterwards.accept(stage.h(2));
        stage.part(2, 3, -1);
        stage.must(stage.await(15_000, () -> stage.isProven(3)), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }

    private static void mute(InstalledCell cell) {
        cell.h(2).standIn.withholdsVote = true;
        cell.stage.restartAgent(2, 1_000);
        cell.run(10_000);
        cell.h(2).agent.stop();
        cell.run(15_000);
        StoppedAgentAttacks.mustAlert(cell, 3, "stay down until you confirm with `qf host confirm-dead`");
        cell.stage.powerOff(1);
        cell.mustKeepVms(40_000, 2, 3);
        cell.h(2).agent.start();
        cell.mustMove(1, 30_000);
    }
}
