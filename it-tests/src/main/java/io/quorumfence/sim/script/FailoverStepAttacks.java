package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.DefaultCell.vmOf;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Counts the record's versions from a power loss until automatic recovery has started the VM, with default times. */
final class FailoverStepAttacks {
    /** The fence claim, its proof, and the permit. */
    private static final int VERSIONS = 3;

    private static final long LONG_MS = 200_000;

    private final RecoveryStage cell;
    private final Stage stage;
    private final boolean hasBmc;

    private FailoverStepAttacks(int hosts, boolean bmc) {
        List<CellConfig> configs = DefaultCell.configs(hosts, Profile.NORMAL, STOP_VMS, false).stream()
                .map(one -> one.hooked(DefaultCell.ENFORCE))
                .toList();
        stage = bmc ? PowerAttacks.powered(configs, Duration.ofSeconds(1)) : new Stage(configs, 42);
        cell = new RecoveryStage(stage, SimOwners.Setup.PLAIN);
        hasBmc = bmc;
    }

    static List<Attack> all() {
        return List.of(
                attack("steps-by-time", "a host without a BMC loses power", 3, false, it -> it.one(0, VERSIONS)),
                attack("steps-by-time-at-250ms", "the same on slow storage", 3, false, it -> it.one(250, VERSIONS)),
                attack("steps-by-time-at-1s", "the same at 1 s a request", 3, false, it -> it.one(1_000, VERSIONS)),
                attack("steps-by-power", "a host with a BMC loses power", 3, true, it -> it.one(0, VERSIONS)),
                attack("steps-by-power-at-250ms", "the same on slow storage", 3, true, it -> it.one(250, VERSIONS)),
                attack("steps-to-the-last-host", "no other agent grants", 3, false, FailoverStepAttacks::last),
                attack("steps-to-empty-hosts", "no destination is armed", 3, false, FailoverStepAttacks::empty),
                attack("steps-of-two-coordinators", "both ask for the VM", 4, false, FailoverStepAttacks::race),
                attack("steps-of-90-vms", "a full host loses power", 4, false, FailoverStepAttacks::many),
                attack("steps-keep-apart", "two coordinators place a group", 4, false, FailoverStepAttacks::apart));
    }

    private static Attack attack(
            String name, String what, int hosts, boolean bmc, Consumer<FailoverStepAttacks> script) {
        return new Attack(name, what, () -> {
            FailoverStepAttacks it = new FailoverStepAttacks(hosts, bmc);
            script.accept(it);
            return it.stage.verdict();
        });
    }

    private void slowDown(long latencyMs) {
        stage.cell.hosts().forEach(host -> stage.cell.faults.latency(host.index, latencyMs * SimCell.MILLI));
        cell.recovery.checkDelayNs = 8 * latencyMs * SimCell.MILLI;
        stage.run(10_000);
    }

    private void one(long latencyMs, int versions) {
        slowDown(latencyMs);
        long before = stage.record().version();
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, LONG_MS);
        long provenNs = stage.cell.time.nowNs();
        long toldMs = awaitStart(stage.record().version());
        long took = stage.record().version() - before;
        long startMs = (stage.cell.time.nowNs() - provenNs) / SimCell.MILLI;
        // A quick proof by power can precede the coordinator's poll of the suspicion, which leaves the gate no lead.
        long pollsMs = hasBmc && latencyMs == 0 ? 2_000 : 1_500;
        stage.must(toldMs <= pollsMs + 14 * latencyMs, "I7", "the VM starts " + toldMs + " ms after the proof is read");
        // A destination that reads before the claimer has published the proof reads once more (excuses.md).
        stage.must(startMs <= pollsMs + 20 * latencyMs, "I7", "the VM starts " + startMs + " ms after the proof");
        stage.must(took <= versions, "I7", "the failover took " + took + " versions of the record");
        cell.mustHaveStarted(1, 15_000);
    }

    /** Returns the milliseconds from when the destination knew this version until the VM ran. */
    private long awaitStart(long version) {
        Map<SimHost, Long> knownNs = new HashMap<>();
        BooleanSupplier runs = () -> {
            stage.cell.hosts().stream()
                    .filter(host -> host.powered
                            && CoreView.of(stage.cell.agent(host.id)).recordVersion() >= version)
                    .forEach(host -> knownNs.putIfAbsent(host, stage.cell.time.nowNs()));
            return cell.runs(RecoveryStage.VM);
        };
        cell.within(LONG_MS, runs, "the VM does not run");
        return knownNs.entrySet().stream()
                .filter(known -> known.getKey().vms.isRunning(RecoveryStage.VM))
                .mapToLong(known -> (stage.cell.time.nowNs() - known.getValue()) / SimCell.MILLI)
                .findAny()
                .orElse(LONG_MS);
    }

    private void empty() {
        stage.h(2).vms.stop(vmOf(2));
        stage.h(3).vms.stop(vmOf(3));
        stage.run(90_000);
        stage.must(!CoreView.of(stage.cell.agent(stage.h(2).id)).lease().isArmed(), "SCRIPT", "h2 is still armed");
        one(250, VERSIONS);
    }

    /** On slow storage the gate asks the first host for ordinary permits. */
    private void last() {
        stage.h(2).vms.stop(vmOf(2));
        cell.recovery.drain(stage.h(2));
        one(250, VERSIONS);
    }

    private void race() {
        cell.recovery.startCoordinator();
        one(250, VERSIONS);
    }

    private List<VmId> addVms(int count, VmPolicy policy) {
        List<VmId> vms = IntStream.range(0, count)
                .mapToObj(vm -> new VmId(new UUID(9, 100 + vm))) // The low half gives each VM its own name.
                .toList();
        vms.forEach(vm -> cell.recovery.guests.policies.put(vm, policy));
        stage.cell.gated = false;
        vms.forEach(stage.h(1)::adopt);
        stage.run(5_000);
        stage.cell.gated = true;
        return vms;
    }

    /** The throttle lets ten VMs start on a host at a time, and those that come together share a version. */
    private void many() {
        List<VmId> vms = addVms(89, new VmPolicy(null, null, null, null, null));
        slowDown(100);
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, LONG_MS);
        long before = stage.record().version();
        cell.within(LONG_MS, () -> vms.stream().allMatch(cell::runs), "not all VMs run");
        long took = stage.record().version() - before;
        stage.must(took <= 30, "I7", "90 starts took " + took + " versions of the record");
    }

    private void apart() {
        List<VmId> vms = addVms(3, new VmPolicy(null, null, null, List.of("db"), null));
        cell.recovery.startCoordinator();
        slowDown(100);
        stage.powerOff(1);
        cell.within(LONG_MS, () -> vms.stream().allMatch(cell::runs), "not all VMs run");
        for (SimHost host : stage.cell.hosts()) {
            long members = vms.stream().filter(host.vms::isRunning).count();
            stage.must(members <= 1, "APART", host.id + " runs " + members + " VMs of one group");
        }
    }
}
