package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.config.Hook;
import io.quorumfence.config.Profile;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCoordinator;
import io.quorumfence.sim.world.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Failovers and starts while every storage request is slow. */
final class SlowStorageAttacks {
    private static final long BUDGET_MS = 30_000;

    private SlowStorageAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("failover-at-100ms", "a host dies while each request takes 100 ms", () -> failover(3, 100)),
                new Attack("failover-at-1s", "the same at 1 s", () -> failover(3, 1_000)),
                new Attack("failover-at-4s", "the same at 4 s, with five hosts", () -> failover(5, 4_000)),
                new Attack("failover-of-two-at-500ms", "the survivor renews by storage alone", () -> failover(2, 500)),
                new Attack(
                        "slow-lease-comes-first",
                        "a host without peers gets record work",
                        SlowStorageAttacks::leaseFirst),
                new Attack(
                        "slow-beat-takes-longer",
                        "its beats take one request more than that work",
                        SlowStorageAttacks::longerBeat),
                new Attack(
                        "many-permits-at-1s",
                        "a dead host's VMs go to four destinations",
                        SlowStorageAttacks::manyPermits),
                new Attack(
                        "failover-beside-a-slow-host",
                        "only one survivor's storage is slow",
                        SlowStorageAttacks::slowPeer),
                new Attack("lock-is-stuck", "the lock's holder never makes a claim", SlowStorageAttacks::stuckLock),
                new Attack("starts-at-250ms", "three hosts start 20 VMs each by hand", () -> starts(250)),
                new Attack("starts-at-500ms", "the same at 500 ms", () -> starts(500)),
                new Attack("starts-at-700ms", "the same at 700 ms", () -> starts(700)),
                new Attack("starts-at-1s", "the same at 1 s", () -> starts(1_000)),
                new Attack("start-on-hung-storage", "slow storage stops answering", SlowStorageAttacks::hungStart));
    }

    static void slowDown(Stage stage, long latencyMs) {
        for (SimHost host : stage.cell.hosts()) {
            for (int storage = 0; storage < host.config.storages().size(); storage++) {
                stage.cell.faults.ioFloor(host.index, storage, latencyMs * SimCell.MILLI);
            }
        }
        stage.run(5_000);
    }

    private static String failover(int hosts, long latencyMs) {
        Stage stage = DefaultCell.withVms(DefaultCell.enforcing(hosts, Profile.NORMAL, STOP_VMS), 1, 2);
        slowDown(stage, latencyMs);
        stage.powerOff(1);
        long endNs = stage.cell.time.nowNs() + (BUDGET_MS + (latencyMs > 1_000 ? 120 : 60) * latencyMs) * SimCell.MILLI;
        DefaultCell.mustBeProven(stage, 1, (endNs - stage.cell.time.nowNs()) / SimCell.MILLI);
        while (stage.isProven(1) && !hasPermit(stage) && stage.cell.time.nowNs() < endNs) {
            PermitBasis proof =
                    new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
            stage.ask(
                    2,
                    id -> new RequestObservation.GrantAsked(
                            id, "failover", DefaultCell.vmOf(1), stage.h(1).id, stage.h(2).id, proof, 30_000));
        }
        stage.must(hasPermit(stage), "I7", "the VM of h1 has no permit in time");
        stage.must(stage.h(2).vms.isRunning(DefaultCell.vmOf(2)), "I5", "the failover cost the survivor its VM");
        return stage.verdict();
    }

    /** All permits take one change of the record, whichever hosts they name. */
    private static String manyPermits() {
        Stage stage = new Stage(DefaultCell.configs(5, Profile.NORMAL, STOP_VMS, false), 42);
        List<VmId> vms =
                IntStream.range(0, 8).mapToObj(vm -> new VmId(new UUID(9, vm))).toList();
        vms.forEach(stage.h(1)::adopt);
        SimCoordinator gate = new SimCoordinator(stage.cell, 120_000, 0);
        gate.patient = true;
        slowDown(stage, 1_000);
        stage.powerOff(1);
        List<Long> permits = new ArrayList<>();
        for (int i = 0; i < vms.size(); i++) {
            gate.ask(
                    "vm-" + i,
                    new StartQuestion(vms.get(i), stage.h(1).id, stage.h(2 + i % 4).id, List.of(), null),
                    permits::add);
        }
        long diedNs = stage.cell.time.nowNs();
        DefaultCell.mustBeProven(stage, 1, BUDGET_MS + 60_000);
        long version = stage.record().version();
        long leftMs = BUDGET_MS + 60_000 - (stage.cell.time.nowNs() - diedNs) / SimCell.MILLI;
        stage.must(stage.await(leftMs, () -> permits.size() == vms.size()), "I7", permits.size() + " permits in time");
        long changes = stage.record().version() - version;
        stage.must(changes == 1, "I7", "the permits took " + changes + " changes of the record");
        return stage.verdict();
    }

    private static String stuckLock() {
        Stage stage = DefaultCell.withVms(DefaultCell.enforcing(3, Profile.NORMAL, STOP_VMS), 1, 2);
        stage.powerOff(1);
        stage.cell.lock.hold(stage.h(1), stage.h(1).id);
        DefaultCell.mustBeProven(stage, 1, BUDGET_MS);
        return stage.verdict();
    }

    /** The fast survivor sees the slow one advance rarely, and needs that to trust its own view of the storage. */
    private static String slowPeer() {
        Stage stage = DefaultCell.withVms(DefaultCell.enforcing(3, Profile.FAST, STOP_VMS), 1, 3);
        stage.cell.faults.latency(2, 1_500 * SimCell.MILLI);
        stage.run(10_000);
        stage.cell.lock.hold(stage.h(2), stage.h(1).id);
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS + 2_000);
        return stage.verdict();
    }

    private static boolean hasPermit(Stage stage) {
        return stage.record().permits().stream()
                .anyMatch(permit -> permit.requestId().equals("failover"));
    }

    private static String leaseFirst() {
        Stage stage = DefaultCell.enforcing(3, Profile.NORMAL, STOP_VMS).vmOn(1);
        slowDown(stage, 1_000);
        stage.part(1, 2, 1);
        stage.part(1, 3, 1);
        for (int vm = 0; vm < 10; vm++) {
            DefaultCell.start(stage, 1 + vm % 3, new VmId(new UUID(9, vm)));
            stage.run(6_000);
        }
        stage.must(stage.vmRunsOn(1), "I5", "a slow storage and a cut cable cost a VM");
        return stage.verdict();
    }

    /** Two beats and two record operations fit into the lease only if each takes three requests. */
    private static String longerBeat() {
        Stage stage = slowAndEnforcing(780).vmOn(1);
        stage.run(30_000);
        stage.part(1, 2, 1);
        stage.part(1, 3, 1);
        stage.hang(1, 0, 1); // so that one long beat on either other storage is enough
        for (int vm = 0; vm < 60; vm++) {
            DefaultCell.start(stage, 1, new VmId(new UUID(9, vm)));
            stage.run(4_000);
        }
        stage.must(stage.vmRunsOn(1), "I5", "a postponed beat cost a VM");
        return stage.verdict();
    }

    private static Stage slowAndEnforcing(long latencyMs) {
        Stage stage = DefaultCell.enforcing(3, Profile.NORMAL, STOP_VMS);
        stage.cell.hosts().forEach(host -> stage.cell.faults.latency(host.index, latencyMs * SimCell.MILLI));
        stage.run(5_000 + 10 * latencyMs);
        return stage;
    }

    /** No host is armed at first, the starts keep coming during the first decisions, and none is repeated. */
    private static String starts(long latencyMs) {
        Stage stage = slowAndEnforcing(latencyMs);
        for (int vm = 0; vm < 60; vm++) {
            DefaultCell.start(stage, 1 + vm % 3, new VmId(new UUID(9, vm)));
            stage.run(latencyMs / 2);
        }
        boolean all = stage.await(
                Hook.LONGEST.toMillis(),
                () -> stage.cell.hosts().stream()
                        .allMatch(host -> host.vms.all().size() == 20));
        stage.must(all, "I7", "a start is refused on slow storage");
        return stage.verdict();
    }

    private static String hungStart() {
        Stage stage = slowAndEnforcing(2_000);
        DefaultCell.start(stage, 1, Stage.VM);
        stage.hangStorages(1, 1);
        stage.run(Hook.LONGEST.toMillis() - 5_000);
        stage.must(CoreView.of(stage.cell.agent(stage.h(1).id)).hookExtraNs() > 0, "SCRIPT", "the start does not wait");
        stage.run(5_100);
        stage.must(CoreView.of(stage.cell.agent(stage.h(1).id)).hookExtraNs() == 0, "I7", "the wait has no bound");
        return stage.verdict();
    }
}
