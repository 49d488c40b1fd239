package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;

import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.util.List;

/** The production planner and gate restart VMs with nobody asking. At first each host runs one VM. */
final class RecoveryAttacks {
    private final RecoveryStage cell;
    private final Stage stage;
    private final SimRecovery recovery;
    private final SimPlanner coordinator;

    private RecoveryAttacks(int hosts, boolean enforcing) {
        cell = new RecoveryStage(hosts, enforcing, SimOwners.Setup.PLAIN);
        stage = cell.stage;
        recovery = cell.recovery;
        coordinator = cell.coordinator;
    }

    static List<Attack> all() {
        return List.of(
                new Attack("recovery-after-host-death", "a host dies", () -> new RecoveryAttacks(3, false).death()),
                new Attack(
                        "recovery-with-two-coordinators",
                        "both plan for the same VM",
                        () -> new RecoveryAttacks(4, true).twoCoordinators()),
                new Attack(
                        "recovery-after-coordinator-death",
                        "it dies between the permit and the start order",
                        () -> new RecoveryAttacks(3, true).coordinatorDies()),
                new Attack(
                        "recovery-after-blackout",
                        "all hosts and the coordinator lose power",
                        () -> new RecoveryAttacks(3, true).blackout()),
                new Attack(
                        "recovery-of-failing-starts",
                        "qemu fails on one host, then on all",
                        () -> new RecoveryAttacks(3, true).failingStarts()),
                new Attack(
                        "recovery-leaves-stopped-vms",
                        "an owner stops one VM, and another crashes",
                        () -> new RecoveryAttacks(3, false).stoppedAndCrashed()),
                new Attack(
                        "recovery-ignores-old-catalog",
                        "a host returns that missed an owner's stop",
                        () -> new RecoveryAttacks(3, true).oldCatalog()));
    }

    private String endsAfterStarts(int starts) {
        cell.mustHaveStarted(starts, 30_000);
        return stage.verdict();
    }

    private String death() {
        cell.loseFirstHost();
        cell.within(START_MS, () -> cell.runs(vmOf(1)), "the VM of h1 does not run 2 s after the proof");
        stage.h(1).powerOn();
        return endsAfterStarts(1);
    }

    private String twoCoordinators() {
        recovery.startCoordinator();
        stage.run(2_000);
        return death();
    }

    private String coordinatorDies() {
        cell.loseFirstHost();
        cell.within(
                START_MS,
                () -> !stage.record().openPermits(vmOf(1)).stream()
                        .allMatch(permit -> permit.destination().equals(stage.h(1).id)),
                "no permit");
        coordinator.kill();
        stage.run(5_000);
        stage.must(!cell.runs(vmOf(1)), "SCRIPT", "the start order left before the coordinator died");
        recovery.startCoordinator();
        cell.within(2 * START_MS, () -> cell.runs(vmOf(1)), "the next coordinator does not use the permit");
        return endsAfterStarts(1);
    }

    private String blackout() {
        stage.h(3).vms.stop(vmOf(3));
        stage.run(2_000);
        coordinator.kill();
        stage.cell.hosts().forEach(host -> host.powerOff("scripted"));
        stage.run(20_000);
        recovery.startCoordinator();
        for (SimHost host : stage.cell.hosts()) {
            host.powerOn();
            stage.run(1_500);
        }
        cell.within(
                10_000,
                () -> stage.h(1).vms.isRunning(vmOf(1)) && stage.h(2).vms.isRunning(vmOf(2)),
                "the VMs are not back on their own hosts");
        return endsAfterStarts(2);
    }

    private String failingStarts() {
        stage.h(1).vms.isQemuBroken = true;
        stage.h(1).vms.crash(vmOf(1));
        cell.within(20_000, () -> cell.runs(vmOf(1)), "the VM is not started on another host");
        stage.must(stage.h(1).vms.failedStarts(vmOf(1)) == 2, "I7", "its own host was not tried twice");
        stage.cell.hosts().forEach(host -> host.vms.isQemuBroken = true);
        stage.h(2).vms.crash(vmOf(2));
        cell.within(60_000, () -> recovery.status(vmOf(2)).startsWith("held start-failed"), "the VM is not held");
        cell.within(5_000, () -> stage.record().openPermits(vmOf(2)).isEmpty(), "a failed start keeps its permit");
        return endsAfterStarts(3 + 6);
    }

    private String stoppedAndCrashed() {
        stage.h(1).vms.stop(vmOf(1));
        stage.h(2).vms.crash(vmOf(2));
        cell.within(2 * START_MS, () -> stage.h(2).vms.isRunning(vmOf(2)), "the crashed VM is not restarted");
        stage.powerOff(1);
        stage.run(5_000);
        stage.h(1).powerOn();
        return endsAfterStarts(1);
    }

    private String oldCatalog() {
        cell.loseFirstHost();
        cell.within(START_MS, () -> cell.runs(vmOf(1)), "the VM of h1 is not restarted");
        stage.run(1_000);
        stage.cell.hosts().forEach(host -> host.vms.stop(vmOf(1)));
        stage.run(2_000);
        coordinator.kill();
        stage.h(1).powerOn();
        recovery.startCoordinator();
        return endsAfterStarts(1);
    }
}
