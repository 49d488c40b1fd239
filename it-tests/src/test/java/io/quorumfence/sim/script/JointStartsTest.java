package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.testkit.Extended;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator starts several VMs that have never run, as after a restore, with one request for each. */
class JointStartsTest {
    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final Map<VmId, Long> startedMs = new LinkedHashMap<>();
    private final Map<VmId, TrackedIntent> asked = new LinkedHashMap<>();
    private long nowMs;

    @AfterEach
    void noPromiseIsBroken() {
        assertThat(cell.stage.verdict()).isEmpty();
    }

    private VmId define(int number, VmPolicy policy) {
        VmId vm = new VmId(new UUID(77, number));
        cell.recovery.guests.policies.put(vm, policy);
        cell.owners.define(cell.h(1 + number % 3), vm);
        return vm;
    }

    private static VmPolicy after(VmId other, String ready) {
        return VmPolicy.ofGuest(List.of(other.toString()), null, ready, null);
    }

    private void start(VmId vm) {
        asked.put(vm, cell.coordinator.ask(vm, new VmIntent.Wish(VmIntent.Goal.START, null, null, false)));
    }

    private void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 20) {
            cell.run(20);
            asked.keySet().stream().filter(cell::runs).forEach(vm -> startedMs.putIfAbsent(vm, nowMs));
        }
    }

    private void assertAllDone() {
        assertThat(asked.values())
                .filteredOn(request -> request.intent().stage() != VmIntent.Stage.DONE)
                .extracting(TrackedIntent::progress)
                .isEmpty();
    }

    /** The chain takes longer than the 3 minutes that a start has by itself. */
    @Test
    void aChainStartsInOrderAlthoughItIsAskedForBackwards() {
        VmId db = define(1, VmPolicy.ofGuest(null, null, "100s", null));
        VmId app = define(2, after(db, "100s"));
        VmId web = define(3, after(app, "1s"));
        run(5_000);
        for (VmId vm : List.of(web, app, db)) {
            start(vm);
            run(1_500);
        }
        run(230_000);

        assertAllDone();
        assertThat(startedMs.keySet()).containsExactly(db, app, web);
        assertThat(startedMs.get(app)).isGreaterThan(startedMs.getOrDefault(db, 0L) + 90_000);
        assertThat(startedMs.get(web)).isGreaterThan(startedMs.getOrDefault(app, 0L) + 90_000);
    }

    @Test
    void theHigherPriorityStartsFirstAlthoughItIsAskedForLater() {
        VmId low = define(1, VmPolicy.UNSET);
        VmId high = define(2, new VmPolicy(null, 10, null, null, null));
        run(5_000);
        start(low);
        run(1_500);
        start(high);
        run(15_000);

        assertAllDone();
        // Two hosts start them at once, so only the order of the requests is the planner's.
        assertThat(Stream.of(high, low)
                        .map(vm -> cell.stage.record().openPermits(vm).get(0).requestId()))
                .containsExactly("qf-recovery:c0:1:d", "qf-recovery:c0:2:d");
    }

    /** Both VMs are down with h1, and no recovery brings either back. */
    private VmId loseDependentVmsInDisabledCell() {
        VmId web = define(3, after(RecoveryStage.VM, "1s"));
        cell.run(5_000);
        cell.coordinator.ask(web, new VmIntent.Wish(VmIntent.Goal.START, cell.h(1).id, null, false));
        cell.run(15_000);
        cell.stage.cell.hosts().forEach(host -> {
            host.handled = true;
            host.agent.offer(new LocalObservation.SwitchHeard(new CellSwitch(1, true, "ann")));
        });
        cell.run(5_000);
        cell.stage.powerOff(1);
        cell.run(15_000);
        for (int peer : List.of(2, 3)) {
            OperatorAttacks.told(cell.stage, peer, 1, OperatorAttacks.incarnation(cell.stage, 1), false);
        }
        cell.run(15_000);
        return web;
    }

    @Test
    void inADisabledCellNoVmWaitsForOneThatNobodyStarts() {
        start(loseDependentVmsInDisabledCell());
        run(15_000);

        assertAllDone();
        assertThat(cell.runs(RecoveryStage.VM)).isFalse();
    }

    @Test
    void inADisabledCellVmsThatAreDownKeepTheirOrder() {
        VmId web = loseDependentVmsInDisabledCell();

        start(web);
        run(1_500);
        start(RecoveryStage.VM);
        run(60_000);

        assertAllDone();
        assertThat(startedMs.keySet()).containsExactly(RecoveryStage.VM, web);
    }

    @Test
    void aVmAloneDoesNotWaitForOneThatStaysOff() {
        VmId db = RecoveryStage.VM;
        cell.h(1).vms.stop(db);
        define(1, new VmPolicy(null, 10, null, null, null));
        VmId web = define(2, after(db, "1s"));
        run(5_000);
        start(web);
        run(6_000);

        assertAllDone();
        assertThat(cell.runs(db)).isFalse();
    }

    @Test
    void aVmBelowANewerSnapshotIsToldTheCureAndWhatForceRuins() {
        VmId vm = RecoveryStage.VM;
        cell.h(1).vms.stop(vm);
        run(3_000);
        cell.owners.snapshotOffline(cell.h(1), vm);
        cell.stage.powerOff(1);
        start(vm);
        run(60_000);

        assertThat(asked.values())
                .singleElement()
                .extracting(request -> request.intent().result().detail())
                .asString()
                .contains("newer overlay", "run qf vm edit ", "With --force", "ruins the newer one");
    }

    @Test
    @Extended
    void ninetyVmsStartTogether() {
        VmId db = define(0, VmPolicy.ofGuest(null, null, "5s", null));
        List<VmId> others = IntStream.range(1, 90)
                .mapToObj(number -> define(number, after(db, "1s")))
                .toList();
        run(10_000);
        others.forEach(this::start);
        start(db);
        run(60_000);

        assertAllDone();
        assertThat(startedMs.keySet()).hasSize(90).first().isEqualTo(db);
    }
}
