package io.quorumfence.sim.script;

import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimPlanner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A host with many VMs dies before three coordinators. Each start takes two seconds. */
final class FullHostAttacks {
    private static final int AT_ONCE = 10;
    private static final long START_MS = 2_000;

    private final FullCell full = new FullCell(3);
    private final RecoveryStage cell = full.cell;
    private final List<VmId> vms = new ArrayList<>(List.of(RecoveryStage.VM));
    private final List<SimPlanner> coordinators;

    private FullHostAttacks(int count) {
        cell.recovery.startCoordinator();
        coordinators = cell.recovery.livingCoordinators();
        while (vms.size() < count) {
            vms.add(full.add(1, 64, VmPolicy.UNSET));
        }
        full.begin();
        cell.recovery.checkDelayNs = START_MS * SimCell.MILLI;
    }

    static List<Attack> all() {
        return List.of(
                attack("full-host", "one coordinator asks for 90 permits", 90, FullHostAttacks::undisturbed),
                attack("full-host-leader-dies", "it dies among the starts", 90, FullHostAttacks::leaderDies),
                attack("full-host-leader-dies-early", "it dies before the proof", 30, FullHostAttacks::leaderDiesEarly),
                attack("full-host-no-coordinator", "all die after the lists", 50, FullHostAttacks::allDie),
                attack("full-host-slow-starts", "a list lasts long", 30, FullHostAttacks::slowStarts),
                attack("full-host-agent-dies", "a destination's agent dies", 90, FullHostAttacks::agentDies),
                attack("full-host-restarts-off", "waiting VMs shall stay down", 60, FullHostAttacks::restartsOff),
                attack("full-host-drained-destination", "its list is recalled", 60, FullHostAttacks::drained));
    }

    private static Attack attack(String name, String what, int count, Consumer<FullHostAttacks> script) {
        return new Attack(name, what, () -> {
            FullHostAttacks play = new FullHostAttacks(count);
            script.accept(play);
            return play.cell.stage.verdict();
        });
    }

    private void undisturbed() {
        cell.loseFirstHost();
        Set<Long> counts = new HashSet<>(Set.of(0L));
        cell.within(
                1_500,
                () -> {
                    counts.add(permits());
                    return permits() == vms.size();
                },
                "the permits did not come at once");
        // The simulated network has no batches, so a host may decide its first request alone.
        full.must(counts.size() <= 5, "the permits of two hosts came in the steps " + counts);
        cell.within(2 * START_MS, () -> running() > 0, "no VM runs");
        cell.run(START_MS / 2);
        // The first ten of each host were checked early, so the second ten are still being checked.
        full.must(running() <= 2 * AT_ONCE, running() + " VMs started at once");
        mustAllRunOnce(6 * START_MS);
        mustHaveAskedOnce();
    }

    private void mustHaveAskedOnce() {
        int requests = coordinators.stream().mapToInt(one -> one.requests).sum();
        full.must(requests == vms.size(), requests + " requests for " + vms.size() + " VMs");
    }

    private void leaderDies() {
        cell.loseFirstHost();
        cell.within(4 * START_MS, () -> running() >= vms.size() / 3, "the starts have not begun");
        leader().kill();
        mustAllRunOnce(5 * START_MS);
    }

    private void leaderDiesEarly() {
        cell.stage.powerOff(1);
        cell.within(5_000, () -> leaders() > 0, "no coordinator asks");
        leader().kill();
        cell.within(5_000, () -> leaders() > 1, "no coordinator takes over");
        mustAllRunOnce(DefaultCell.FAST_BUDGET_MS + 3 * START_MS);
        full.must(leaders() == 2, "both other coordinators took over");
    }

    private void allDie() {
        cell.loseFirstHost();
        cell.within(2 * START_MS, () -> running() > 0, "no VM runs");
        coordinators.forEach(SimPlanner::kill);
        mustAllRunOnce(5 * START_MS);
    }

    private void slowStarts() {
        cell.recovery.checkDelayNs = 8 * START_MS * SimCell.MILLI;
        cell.loseFirstHost();
        mustAllRunOnce(26 * START_MS);
        mustHaveAskedOnce();
    }

    private void drained() {
        SimHost host = awaitLongList(2 * AT_ONCE);
        cell.recovery.drain(host);
        cell.within(5_000, () -> listed(host) <= AT_ONCE, "the drained host keeps its list");
        mustAllRunOnce(20 * START_MS);
    }

    private void agentDies() {
        cell.stage.cell.standIns = true;
        cell.stage.restartAgent(2, 100);
        cell.stage.restartAgent(3, 100);
        cell.run(20_000);
        SimHost host = awaitLongList(4 * AT_ONCE + 2);
        cell.run(4 * START_MS); // The stand-in's list matters once a start has been allowed.
        host.agent.stop();
        cell.recovery.checkDelayNs = 0;
        mustAllRunOnce(120_000);
    }

    private void restartsOff() {
        awaitLongList(2 * AT_ONCE);
        VmPolicy off = new VmPolicy(false, null, null, null, null);
        cell.coordinator.edit(new RecoveryCalls.Edit(
                vms.stream().map(vm -> new Catalog.Policy(vm, 1, off)).toList(), List.of(), List.of()));
        cell.run(20 * START_MS);
        full.must(running() <= 2 * AT_ONCE, running() + " VMs have started");
    }

    /** Returns a destination that has more than so many starts, none of which will end for six seconds. */
    private SimHost awaitLongList(int starts) {
        cell.recovery.checkDelayNs = 3 * START_MS * SimCell.MILLI;
        cell.loseFirstHost();
        cell.within(START_MS, () -> listed(cell.h(2)) > starts || listed(cell.h(3)) > starts, "no host has a list");
        return listed(cell.h(2)) > starts ? cell.h(2) : cell.h(3);
    }

    private long listed(SimHost host) {
        return vms.stream().filter(vm -> cell.recovery.isStarting(host, vm)).count();
    }

    private void mustAllRunOnce(long withinMs) {
        cell.within(withinMs, () -> running() == vms.size(), "not all VMs run");
        cell.mustHaveStarted(vms.size(), START_MS);
    }

    private long running() {
        return vms.stream().filter(cell::runs).count();
    }

    private long permits() {
        return cell.stage.record().permits().stream()
                .filter(permit -> permit.isOpen() && !permit.isClaim())
                .map(Permit::vm)
                .filter(vms::contains)
                .count();
    }

    private long leaders() {
        return coordinators.stream().filter(one -> one.requests > 0).count();
    }

    private SimPlanner leader() {
        return coordinators.stream().filter(one -> one.requests > 0).findFirst().orElseThrow();
    }
}
