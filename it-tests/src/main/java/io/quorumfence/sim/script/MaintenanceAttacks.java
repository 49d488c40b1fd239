package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimReboot;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.SimReports;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** The VM of h1 has the policy maintenance restart or stop. In no script may it migrate, or be destroyed. */
final class MaintenanceAttacks {
    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final SimRecovery recovery = cell.recovery;
    private final SimHost first = cell.h(1);
    private final SimPlanner coordinator;
    private final SimReports reports;

    private MaintenanceAttacks(String policy) {
        recovery.moves = new RecoverySettings.Moves(RecoverySettings.ReturnVms.ALWAYS, Duration.ofSeconds(20), true);
        recovery.guests.policies.put(VM, VmPolicy.ofPlacement(null, null, null, policy));
        cell.coordinator.kill();
        coordinator = recovery.startCoordinator();
        cell.run(3_000);
        reports = new SimReports(cell.stage.cell, coordinator);
    }

    static List<Attack> all() {
        return List.of(
                attack("restart", "drained", "it restarts elsewhere, and stays there", MaintenanceAttacks::restarts),
                attack("restart", "no-room", "no other host can take it", MaintenanceAttacks::noRoom),
                attack("restart", "keeps-room", "a later drain wants its place", MaintenanceAttacks::keepsRoom),
                attack("restart", "ignored", "its guest ignores the request", MaintenanceAttacks::ignored),
                attack("restart", "resumed", "the drain ends before its guest reacts", MaintenanceAttacks::resumed),
                attack("restart", "new-agent", "its agent restarts meanwhile", MaintenanceAttacks::newAgent),
                attack("restart", "host-reboots", "a plain reboot waits for it", MaintenanceAttacks::slowInReboot),
                attack("restart", "rolling", "qf cell reboot", MaintenanceAttacks::rolling),
                attack("stop", "drained", "it stays off until the resume", MaintenanceAttacks::stops),
                attack("stop", "retried", "an operator wants it after all", MaintenanceAttacks::retried),
                attack("stop", "host-reboots", "it waits for its host's boot", MaintenanceAttacks::waitsForBoot),
                attack("stop", "rolling", "qf cell reboot", MaintenanceAttacks::rolling));
    }

    private static Attack attack(String policy, String name, String what, Consumer<MaintenanceAttacks> script) {
        return new Attack("maintenance-" + policy + "-" + name, what, () -> {
            MaintenanceAttacks play = new MaintenanceAttacks(policy);
            script.accept(play);
            play.must(play.recovery.migrations == 0, "a VM has migrated");
            play.must(play.recovery.stops.destroyed.isEmpty(), "a guest was destroyed");
            return play.cell.stage.verdict();
        });
    }

    private void restarts() {
        must(coordinator.planDrain(first).durationMs() == 0, "the plan counts a migration");
        coordinator.drain(first, "");
        cell.mustHaveStarted(1, 15_000);
        coordinator.resume(first, true);
        mustHaveRestartedQuietly(false);
    }

    private void noRoom() {
        keepApart(1, "a", "b");
        keepApart(2, "a");
        keepApart(3, "b");
        coordinator.drain(first, "");
        cell.run(20_000);
        cell.mustShow("blocked not-stopped");
        must(recovery.stops.askedNs.isEmpty(), "the guest is asked without a destination");
    }

    /** Only h3 is left, for this VM or for the more important one of h2. */
    private void keepsRoom() {
        keepApart(1, "a");
        keepApart(2, "a");
        recovery.stops.shutdownNs.put(VM, 30_000 * SimCell.MILLI);
        coordinator.drain(first, "");
        cell.run(5_000);
        coordinator.kill();
        SimPlanner next = recovery.startCoordinator();
        cell.run(3_000);
        next.drain(cell.h(2), "");
        cell.within(40_000, () -> cell.h(3).vms.isRunning(VM), "the VM has lost its place");
    }

    private void ignored() {
        recovery.stops.ignoredPresses.put(VM, Integer.MAX_VALUE);
        coordinator.drain(first, "");
        cell.run(310_000);
        cell.mustShow("blocked shutdown-ignored");
        recovery.stops.ignoredPresses.clear();
        cell.mustHaveStarted(0, 20_000);
        coordinator.drain(first, "again");
        cell.mustHaveStarted(1, 20_000);
    }

    private void resumed() {
        recovery.stops.ignoredPresses.put(VM, 3);
        coordinator.drain(first, "");
        cell.run(4_000);
        coordinator.resume(first, true);
        cell.mustHaveStarted(0, 40_000);
        must(first.vms.isRunning(VM), "the guest is shut down after the drain has ended");
    }

    /** Only the saved order tells the new agent that the guest's shutdown was not its owner's wish. */
    private void newAgent() {
        recovery.stops.shutdownNs.put(VM, 15_000 * SimCell.MILLI);
        coordinator.drain(first, "");
        cell.run(5_000);
        coordinator.kill();
        cell.stage.restartAgent(1, 1_000);
        cell.run(20_000);
        recovery.startCoordinator();
        cell.mustHaveStarted(1, 20_000);
    }

    private void slowInReboot() {
        recovery.stops.shutdownNs.put(VM, 50_000 * SimCell.MILLI);
        recovery.shutDown(first, false, 20_000 * SimCell.MILLI);
        cell.run(60_000);
        mustHaveRestartedQuietly(false);
    }

    private void rolling() {
        SimReboot reboot = new SimReboot(cell.stage.cell, recovery, coordinator);
        reboot.start(new RebootRound("r", 1, List.of("h1"), "patch", List.of(), List.of()));
        cell.within(300_000, () -> !reboot.isRunning(), "the reboot does not end");
        must(reboot.steps.get(reboot.steps.size() - 1).contains("FINISH") && cell.runs(VM), "steps: " + reboot.steps);
        mustHaveRestartedQuietly(
                recovery.guests.policies.getOrDefault(VM, VmPolicy.UNSET).maintenanceOrDefault()
                        == VmPolicy.Maintenance.STOP);
    }

    private void stops() {
        coordinator.drain(first, "");
        cell.mustHaveStarted(0, 240_000);
        cell.mustShow("left-alone maintenance-stop");
        coordinator.resume(first, false);
        mustHaveRestartedQuietly(true);
    }

    private void retried() {
        coordinator.drain(first, "");
        cell.mustHaveStarted(0, 15_000);
        coordinator.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(VM)));
        mustHaveRestartedQuietly(false);
    }

    private void waitsForBoot() {
        recovery.shutDown(first, false, 60_000 * SimCell.MILLI);
        cell.mustHaveStarted(0, 70_000);
        mustHaveRestartedQuietly(true);
    }

    /** A VM of a higher number also has a higher priority. */
    private void keepApart(int vm, String... groups) {
        recovery.guests.policies.merge(vmOf(vm), new VmPolicy(null, vm, null, List.of(groups), null), VmPolicy::over);
        cell.run(2_000);
    }

    private void mustHaveRestartedQuietly(boolean isHome) {
        cell.mustHaveStarted(1, 60_000);
        must(recovery.stops.endedNs.containsKey(VM), "the guest had no time to shut down");
        must(cell.runs(VM) && first.vms.isRunning(VM) == isHome, "the VM is down, or on the wrong host");
        must(StopAttacks.alarms(reports).isEmpty(), "receivers are told: " + StopAttacks.alarms(reports));
    }

    private void must(boolean so, String otherwise) {
        cell.stage.must(so, "OWNER", otherwise);
    }
}
