package io.quorumfence.sim.script;

import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.SimCell;
import java.util.List;
import java.util.function.Consumer;

/** h1 has neither storage nor a host majority, and BMCs report its peers off (rule 30). */
final class OffPeerAttacks {
    private static final long STALL_MS = 60_000;

    private OffPeerAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("death-stalls-storage", "h2 dies, and storage stalls", 2, cell -> survives(cell, 2)),
                attack("death-stalls-slow-bmc", "the same, and a status takes 6 s", 2, cell -> {
                    cell.stage.cell.power.answerNs = 5_500 * SimCell.MILLI;
                    survives(cell, 2);
                }),
                attack("death-stalls-dropped-status", "the same, and statuses fail", 2, OffPeerAttacks::dropped),
                attack("death-stalls-one-away", "the same, and h3 is shut down", 3, cell -> {
                    cell.shutDown(3);
                    survives(cell, 2);
                }),
                attack("death-stalls-one-proven", "the same, and h3 has died before", 3, cell -> {
                    cell.stage.powerOff(3);
                    cell.mustMove(3, 10_000);
                    survives(cell, 2);
                }),
                attack("death-stalls-rack", "two of four die", 4, cell -> survives(cell, 3, 4)),
                attack("off-peer-returns", "h2 boots while h1 is cut off", 2, cell -> returns(cell, 2)),
                attack("off-peer-third-returns", "h3 boots instead, unseen", 3, OffPeerAttacks::thirdReturns),
                attack("off-peer-answer-late", "an answer is older than h2's agent", 2, OffPeerAttacks::late),
                attack("off-peer-cut", "the hosts are cut from each other", 2, cell -> cutOff(cell, 0)),
                attack("off-peer-short-lie", "the same, and h2's BMC lies for 6 s", 2, cell -> cutOff(cell, 6_000)),
                attack("off-peer-distrusted", "the same, and it was caught lying before", 2, cell -> {
                    cell.stage.cell.power.lying.add(cell.h(2).id);
                    cell.run(20_000);
                    cutOff(cell, 40_000);
                }),
                attack("off-peer-restarted", "the same, and it has just restarted", 2, cell -> {
                    cell.stage.cell.power.unroutable.add(cell.h(2).id);
                    cell.run(12_000);
                    cell.stage.cell.power.unroutable.clear();
                    cutOff(cell, 25_000);
                }));
    }

    private static Attack attack(String name, String what, int hosts, Consumer<InstalledCell> script) {
        return InstalledCell.attack(name, what, hosts, script, With.BMC);
    }

    private static void stall(InstalledCell cell, int by) {
        cell.stage.cell.hosts().forEach(host -> cell.stage.cell.hangAll(host, by));
    }

    private static void survives(InstalledCell cell, int... dying) {
        for (int host : dying) {
            cell.stage.powerOff(host);
        }
        stall(cell, 1);
        cell.mustKeepVms(STALL_MS, 1);
        stall(cell, -1);
        for (int host : dying) {
            cell.mustMove(host, 30_000);
        }
        mustKeepIncarnation(cell);
    }

    private static void mustKeepIncarnation(InstalledCell cell) {
        boolean kept = cell.stage.leaseLives(1)
                && cell.stage
                                .record()
                                .host(cell.h(1).id)
                                .orElseThrow()
                                .incarnation()
                                .counter()
                        == 1;
        cell.stage.must(kept, "STOP", "h1 has lost its lease");
    }

    private static void dropped(InstalledCell cell) {
        cell.stage.powerOff(2);
        stall(cell, 1);
        for (int round = 0; round < 5; round++) {
            cell.run(9_000);
            cell.stage.cell.power.unroutable.add(cell.h(2).id);
            cell.run(3_000);
            cell.stage.cell.power.unroutable.clear();
        }
        mustKeepIncarnation(cell);
    }

    /** Only h1 has lost the storages, and no peer can switch it off, so the host that returns proves it by time. */
    private static void returns(InstalledCell cell, int returning) {
        cutOffWhileH2Dies(cell);
        cell.mustKeepVms(30_000, 1);
        cell.h(returning).powerOn();
        cell.mustMove(1, 60_000);
    }

    private static void cutOffWhileH2Dies(InstalledCell cell) {
        cell.stage.cell.power.unroutable.add(cell.h(1).id);
        cell.stage.powerOff(2);
        cell.stage.isolate(1, 1);
    }

    /** h1's record shows h3 as gone. h3 returns and proves h2, whose BMC goes on reporting off to h1. */
    private static void thirdReturns(InstalledCell cell) {
        cell.stage.powerOff(3);
        cell.mustMove(3, 10_000);
        cell.run(5_000);
        returns(cell, 3);
    }

    /** h1's lease must end within its length after h2 had power again, however late the last answer comes. */
    private static void late(InstalledCell cell) {
        cell.stage.cell.power.answerNs = 5_500 * SimCell.MILLI;
        cutOffWhileH2Dies(cell);
        cell.mustKeepVms(30_000, 1);
        cell.h(2).powerOn();
        cell.run(10_100);
        cell.stage.must(!cell.stage.leaseLives(1), "I3", "h1 counts its lease from an answer instead of the query");
    }

    /** h2 runs and has the storages, but cannot switch h1 off. */
    private static void cutOff(InstalledCell cell, long lieMs) {
        cell.stage.cell.power.unroutable.add(cell.h(1).id);
        cell.stage.isolate(1, 1);
        cell.stage.cell.power.lying.add(cell.h(2).id);
        cell.run(lieMs);
        cell.stage.cell.power.lying.clear();
        cell.mustMove(1, 30_000);
    }
}
