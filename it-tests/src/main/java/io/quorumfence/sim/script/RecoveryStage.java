package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.DefaultCell.vmOf;

import io.quorumfence.config.Profile;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDomains;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.VmSpec;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A cell in which the production planner, gate and agents restart VMs with nobody asking. Each host runs one VM. */
final class RecoveryStage {
    /** The VM of h1. */
    static final VmId VM = vmOf(1);

    /** From the proof to a running VM. */
    static final long START_MS = 2_000;

    final Stage stage;
    final SimRecovery recovery;
    final SimOwners owners;
    final SimPlanner coordinator;

    RecoveryStage(int hosts, boolean enforcing, SimOwners.Setup first) {
        this(
                enforcing ? DefaultCell.enforcing(hosts, Profile.FAST, STOP_VMS) : DefaultCell.withSsh(hosts, STOP_VMS),
                first);
    }

    RecoveryStage(Stage stage, SimOwners.Setup first) {
        this.stage = stage;
        recovery = new SimRecovery(stage.cell);
        owners = recovery.owners;
        owners.setups = vm -> vm.equals(VM) ? first : SimOwners.Setup.PLAIN;
        for (int host = 1; host <= stage.cell.size(); host++) {
            stage.h(host).adopt(vmOf(host));
            stage.h(host).vms.heardEnds = 1;
        }
        coordinator = recovery.startCoordinator();
        stage.run(4_000);
        stage.cell.gated = true;
    }

    /** A script for three hosts with enforcing hooks. */
    static Attack attack(String name, String what, Consumer<RecoveryStage> script) {
        return attack(name, what, 3, SimOwners.Setup.PLAIN, script);
    }

    static Attack attack(String name, String what, int hosts, SimOwners.Setup first, Consumer<RecoveryStage> script) {
        return new Attack(name, what, () -> {
            RecoveryStage cell = new RecoveryStage(hosts, true, first);
            script.accept(cell);
            return cell.stage.verdict();
        });
    }

    SimHost h(int number) {
        return stage.h(number);
    }

    SimDomains domains(int number) {
        return recovery.domains(h(number));
    }

    void run(long ms) {
        stage.run(ms);
    }

    boolean runs(VmId vm) {
        return stage.cell.hosts().stream().anyMatch(host -> host.vms.isRunning(vm));
    }

    /** The host that had the VM of h1 last. */
    SimHost home() {
        return owners.lastHost(VM).orElseThrow();
    }

    /** The definition with which the VM of h1 runs. */
    Optional<VmSpec> live() {
        return recovery.domains(home()).running(VM);
    }

    void within(long ms, BooleanSupplier so, String otherwise) {
        stage.must(stage.await(ms, so), "I7", otherwise + "; qf recovery shows: " + recovery.status(VM));
    }

    void mustShow(String status) {
        within(2 * START_MS, () -> recovery.status(VM).startsWith(status), "the VM is not " + status);
    }

    void mustRunAs(Optional<VmSpec> spec, long withinMs) {
        within(withinMs, () -> runs(VM), "the VM does not run");
        stage.must(live().equals(spec), "DEFINITION", "the VM runs as " + live() + " instead of " + spec);
    }

    void mustHaveStarted(int starts, long afterMs) {
        run(afterMs);
        stage.must(recovery.starts == starts, "OWNER", recovery.starts + " starts instead of " + starts);
    }

    void loseFirstHost() {
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS + 1_000);
    }

    /** The first host dies, and the others have heard that its VM runs on one of them. */
    void failOver() {
        Optional<VmSpec> before = live();
        loseFirstHost();
        mustRunAs(before, START_MS);
        run(2_000);
    }

    /** Copies the disk of a VM on h1, and waits until the VM has switched to the copy. */
    Optional<VmSpec> copyDisk(VmId vm) {
        owners.blockJob(h(1), vm, false, SimCell.MILLI);
        run(10);
        return domains(1).running(vm);
    }

    /** The VM of h1 crashes, and has to restart on another host. */
    void crashOnDrainedHost() {
        h(1).vms.crash(VM);
        recovery.drain(h(1));
    }
}
