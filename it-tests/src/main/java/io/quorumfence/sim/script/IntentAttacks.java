package io.quorumfence.sim.script;

import static io.quorumfence.model.recovery.VmIntent.Stage.DONE;
import static io.quorumfence.model.recovery.VmIntent.Stage.FAILED;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.sim.world.IntentWatch;
import io.quorumfence.sim.world.IntentWatch.Command;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Operators command the VM of h1 through two coordinators. {@link IntentWatch} judges each script too. */
final class IntentAttacks {
    private final RecoveryStage cell = new InstalledCell(3).recovery;
    private final SimRecovery recovery = cell.recovery;
    private final IntentWatch intents = recovery.intents;
    private final SimPlanner first = intents.add(cell.coordinator);
    private final SimPlanner second = intents.add(recovery.startCoordinator());

    private IntentAttacks() {
        cell.run(3_000);
    }

    static List<Attack> all() {
        return List.of(
                attack(
                        "stop-elsewhere",
                        "a start waits for a proof, and another coordinator gets a stop",
                        IntentAttacks::stopElsewhere),
                attack(
                        "stop-during-check",
                        "a stop comes while the destination checks the VM's files",
                        play -> play.stopDuringStart(false)),
                attack(
                        "stop-during-launch",
                        "a stop comes when the destination has passed its checks",
                        play -> play.stopDuringStart(true)),
                attack(
                        "stop-on-isolated-host",
                        "the coordinator of an isolated host gets a stop",
                        IntentAttacks::stopWhileIsolated),
                attack("start-needs-host", "the last host's agent is down", IntentAttacks::startNeedsHost),
                attack(
                        "intent-outlives-coordinator",
                        "all coordinators die after each command",
                        IntentAttacks::outlives),
                attack(
                        "intent-without-agents",
                        "a coordinator loses all agents just before a stop",
                        IntentAttacks::withoutAgents),
                attack(
                        "migration-repeated-elsewhere",
                        "an open migration is asked for again through another coordinator",
                        IntentAttacks::repeatedMigration),
                attack(
                        "old-shutdown-later-virsh",
                        "an owner restarts a VM whose guest ignores a shutdown",
                        IntentAttacks::oldShutdown),
                attack(
                        "old-start-later-virsh",
                        "an owner starts and stops a VM whose start is open",
                        IntentAttacks::oldStart),
                attack(
                        "start-then-cut-off-virsh",
                        "a start is accepted while the VM's host is cut off, and its owner then stops the VM there",
                        IntentAttacks::startWhileCutOff),
                attack(
                        "old-migration-later-virsh",
                        "an owner restarts a VM whose migration is open",
                        play -> play.mustLeaveAlone(play.oldMigration(), true)),
                attack("lost-migration-later-virsh", "the same, and all agents restart", IntentAttacks::lostMigration));
    }

    private static Attack attack(String name, String what, Consumer<IntentAttacks> script) {
        return new Attack(name, what, () -> {
            IntentAttacks play = new IntentAttacks();
            script.accept(play);
            play.cell.within(60_000, play.intents::areClosed, "a command has no outcome");
            return play.cell.stage.verdict();
        });
    }

    private void stopElsewhere() {
        destroy();
        cell.stage.powerOff(1);
        Command start = accepted(first, Goal.START, null);
        mustEnd(accepted(second, Goal.STOP, null), DONE, 45_000);
        mustEnd(start, FAILED, 10_000);
        cell.mustHaveStarted(0, 40_000);
    }

    private void stopDuringStart(boolean isTooLate) {
        destroy();
        recovery.checkDelayNs = isTooLate ? 0 : 4_000 * SimCell.MILLI;
        recovery.redeemPauseNs = isTooLate ? 4_000 * SimCell.MILLI : 0;
        accepted(first, Goal.START, cell.h(2).id);
        cell.within(20_000, () -> recovery.isStarting(cell.h(2), VM), "h2 gets no order");
        mustEnd(accepted(second, Goal.STOP, null), DONE, 20_000);
        cell.mustHaveStarted(isTooLate ? 1 : 0, 20_000);
        must(!cell.runs(VM), "the VM runs after its stop");
    }

    private void stopWhileIsolated() {
        SimPlanner local = intents.add(recovery.startCoordinator(cell.h(1).index));
        cell.run(5_000);
        cell.stage.isolate(1, 1);
        cell.run(4_000);
        mustEnd(intents.ask(local, VM, new VmIntent.Wish(Goal.STOP, null, null, false)), FAILED, 70_000);
        cell.within(60_000, () -> cell.runs(VM), "the VM does not fail over");
    }

    private void startNeedsHost() {
        destroy();
        cell.h(1).agent.stop();
        cell.run(30_000);
        Command start = intents.ask(second, VM, new VmIntent.Wish(Goal.START, null, null, false));
        mustEnd(start, FAILED, 10_000);
        must(start.result().detail().contains("h1"), "the answer does not name the host: " + start);
        cell.h(1).agent.start();
        cell.mustHaveStarted(0, 30_000);
    }

    private void outlives() {
        for (Goal goal : List.of(Goal.MIGRATE, Goal.SHUT_DOWN, Goal.START)) {
            if (goal == Goal.START) {
                cell.stage.powerOff(2);
            }
            Command command = orphaned(goal, goal == Goal.MIGRATE ? cell.h(2).id : null);
            intents.add(recovery.startCoordinator());
            mustEnd(command, DONE, 60_000);
            must(
                    cell.runs(VM) != goal.stops() && cell.h(2).vms.isRunning(VM) == goal.migrates(),
                    command + " had no effect");
            cell.run(3_000);
        }
    }

    private void withoutAgents() {
        SimCell all = cell.stage.cell;
        all.hosts().forEach(host -> all.faults.cut(0, host.index, all.faults.gates(), 1));
        TrackedIntent stop = first.ask(VM, new VmIntent.Wish(Goal.STOP, null, null, false));
        cell.run(30_000);
        must(
                !stop.isDraft() && !stop.isAccepted(),
                "a stop that no agent has counts as accepted, or was never admitted");
        cell.run(35_000);
        must(stop.outcome().isPresent(), "the stop has no outcome after its deadline");
        all.faults.heal();
        cell.run(20_000);
        must(cell.runs(VM), "the stop is carried out after its deadline");
    }

    private void repeatedMigration() {
        recovery.links.setupNs = 5_000 * SimCell.MILLI;
        Command migration = accepted(first, Goal.MIGRATE, cell.h(2).id);
        cell.run(2_000);
        Command again = accepted(second, Goal.MIGRATE, cell.h(2).id);
        mustEnd(again, DONE, 60_000);
        mustEnd(migration, DONE, 5_000);
    }

    private void oldShutdown() {
        recovery.stops.ignoredPresses.put(VM, 1_000);
        Command shutdown = orphaned(Goal.SHUT_DOWN, null);
        destroy();
        start();
        recovery.stops.ignoredPresses.clear();
        mustLeaveAlone(shutdown, true);
    }

    private void oldStart() {
        destroy();
        Command start = intents.ask(first, VM, new VmIntent.Wish(Goal.START, cell.h(2).id, null, false));
        // The agents have the intent by then. If the coordinators lived until their answer, h2 would get its order.
        awaitEachMs(() -> first.requests + second.requests > 0, "nobody asks for a permit");
        intents.coordinators().forEach(intents::kill);
        cell.run(1_000);
        start();
        destroy();
        mustLeaveAlone(start, false);
    }

    private void startWhileCutOff() {
        cell.stage.isolate(1, 1);
        cell.within(10_000, () -> cell.stage.isSuspectedBy(1, 2) && cell.stage.isSuspectedBy(1, 3), "no suspicion");
        cell.run(1_000);
        Command start = accepted(first, Goal.START, null);
        cell.run(100);
        must(cell.h(1).vms.isRunning(VM), "h1 has lost its lease too soon for this script");
        cell.h(1).vms.stop(VM);
        cell.stage.isolate(1, -1);
        mustLeaveAlone(start, false);
    }

    private Command oldMigration() {
        recovery.links.setupNs = 2_000 * SimCell.MILLI;
        Command migration = orphaned(Goal.MIGRATE, cell.h(2).id);
        destroy();
        cell.run(10_000);
        start();
        return migration;
    }

    private void lostMigration() {
        oldMigration();
        List.of(1, 2, 3).forEach(host -> cell.stage.restartAgent(host, 1_000));
        cell.run(5_000);
        intents.add(recovery.startCoordinator());
        cell.run(300_000);
        must(cell.h(1).vms.isRunning(VM), "the VM has left its owner's host");
    }

    private void mustLeaveAlone(Command old, boolean runs) {
        intents.add(recovery.startCoordinator());
        mustEnd(old, FAILED, 30_000);
        cell.mustHaveStarted(0, 60_000);
        must(cell.runs(VM) == runs && cell.home() == cell.h(1), old + " has undone the owner's act");
    }

    private Command accepted(SimPlanner through, Goal goal, @Nullable HostId host) {
        Command command = intents.ask(through, VM, new VmIntent.Wish(goal, host, null, false));
        awaitEachMs(command::isAccepted, command + " gets no answer");
        return command;
    }

    private void awaitEachMs(BooleanSupplier condition, String otherwise) {
        for (int ms = 0; ms < 10_000 && !condition.getAsBoolean(); ms++) {
            cell.run(1);
        }
        must(condition.getAsBoolean(), otherwise);
    }

    /** No coordinator lives after it is accepted. */
    private Command orphaned(Goal goal, @Nullable HostId host) {
        Command command = accepted(intents.coordinators().get(0), goal, host);
        intents.coordinators().forEach(intents::kill);
        must(command.result().equals(VmIntent.Result.OPEN), command + " has ended too soon for this script");
        return command;
    }

    private void destroy() {
        cell.h(1).vms.stop(VM);
        cell.run(3_000);
    }

    private void start() {
        cell.owners.startStored(cell.h(1));
        cell.run(3_000);
        must(cell.h(1).vms.isRunning(VM), "virsh start fails");
    }

    private void mustEnd(Command command, VmIntent.Stage stage, long withinMs) {
        must(cell.stage.await(withinMs, () -> command.result().stage() == stage), command + " is not " + stage);
    }

    private void must(boolean so, String otherwise) {
        cell.stage.must(so, "INTENT", otherwise);
    }
}
