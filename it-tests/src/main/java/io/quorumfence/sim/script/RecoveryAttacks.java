package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.DefaultCell.vmOf;

import io.quorumfence.config.Profile;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The production planner and gate restart VMs with nobody asking. At first each host runs one VM. */
final class RecoveryAttacks {
    /** From the proof to a running VM. */
    private static final long START_MS = 2_000;

    private final Stage stage;
    private final SimRecovery recovery;
    private final SimPlanner coordinator;

    private RecoveryAttacks(int hosts, boolean enforcing) {
        stage = enforcing ? DefaultCell.enforcing(hosts, Profile.FAST, STOP_VMS) : DefaultCell.withSsh(hosts, STOP_VMS);
        recovery = new SimRecovery(stage.cell);
        for (int host = 1; host <= hosts; host++) {
            stage.h(host).adopt(vmOf(host));
            stage.h(host).vms.heardEnds = 1;
        }
        coordinator = recovery.startCoordinator();
        stage.run(4_000);
        stage.cell.gated = true;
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

    private boolean runs(VmId vm) {
        return stage.cell.hosts().stream().anyMatch(host -> host.vms.isRunning(vm));
    }

    private void within(long ms, BooleanSupplier so, String otherwise) {
        stage.must(stage.await(ms, so), "I7", otherwise);
    }

    private String endsAfterStarts(int starts) {
        stage.run(30_000);
        stage.must(recovery.starts == starts, "OWNER", recovery.starts + " starts instead of " + starts);
        return stage.verdict();
    }

    private void loseFirstHost() {
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS + 1_000);
    }

    private String death() {
        loseFirstHost();
        within(START_MS, () -> runs(vmOf(1)), "the VM of h1 does not run 2 s after the proof");
        stage.h(1).powerOn();
        return endsAfterStarts(1);
    }

    private String twoCoordinators() {
        recovery.startCoordinator();
        stage.run(2_000);
        return death();
    }

    private String coordinatorDies() {
        loseFirstHost();
        within(
                START_MS,
                () -> !stage.record().openPermits(vmOf(1)).stream()
                        .allMatch(permit -> permit.destination().equals(stage.h(1).id)),
                "no permit");
        coordinator.kill();
        stage.run(5_000);
        stage.must(!runs(vmOf(1)), "SCRIPT", "the start order left before the coordinator died");
        recovery.startCoordinator();
        within(2 * START_MS, () -> runs(vmOf(1)), "the next coordinator does not use the permit");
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
        within(
                10_000,
                () -> stage.h(1).vms.isRunning(vmOf(1)) && stage.h(2).vms.isRunning(vmOf(2)),
                "the VMs are not back on their own hosts");
        return endsAfterStarts(2);
    }

    private String failingStarts() {
        stage.h(1).vms.isQemuBroken = true;
        stage.h(1).vms.crash(vmOf(1));
        within(20_000, () -> runs(vmOf(1)), "the VM is not started on another host");
        stage.must(stage.h(1).vms.failedStarts(vmOf(1)) == 2, "I7", "its own host was not tried twice");
        stage.cell.hosts().forEach(host -> host.vms.isQemuBroken = true);
        stage.h(2).vms.crash(vmOf(2));
        within(60_000, () -> recovery.outlook(vmOf(2)).startsWith("held start-failed"), "the VM is not held");
        within(5_000, () -> stage.record().openPermits(vmOf(2)).isEmpty(), "a failed start keeps its permit");
        return endsAfterStarts(3 + 6);
    }

    private String stoppedAndCrashed() {
        stage.h(1).vms.stop(vmOf(1));
        stage.h(2).vms.crash(vmOf(2));
        within(2 * START_MS, () -> stage.h(2).vms.isRunning(vmOf(2)), "the crashed VM is not restarted");
        stage.powerOff(1);
        stage.run(5_000);
        stage.h(1).powerOn();
        return endsAfterStarts(1);
    }

    private String oldCatalog() {
        loseFirstHost();
        within(START_MS, () -> runs(vmOf(1)), "the VM of h1 is not restarted");
        stage.run(1_000);
        stage.cell.hosts().forEach(host -> host.vms.stop(vmOf(1)));
        stage.run(2_000);
        coordinator.kill();
        stage.h(1).powerOn();
        recovery.startCoordinator();
        return endsAfterStarts(1);
    }
}
