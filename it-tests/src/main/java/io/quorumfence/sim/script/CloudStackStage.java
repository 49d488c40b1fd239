package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.DefaultCell.vmOf;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.sim.world.SimCloudStack;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Five enforcing hosts under CloudStack, with one coordinator. Host h1 runs an HA VM, and is the one that dies. */
final class CloudStackStage {
    static final String DECLARE = "declareHostAsDegraded";
    static final String CANCEL = "cancelHostAsDegraded";
    static final String START = "startVirtualMachine";
    static final String STOP = "stopVirtualMachine";

    /** From the proof to the restart. */
    static final long GOAL_MS = 10_000;

    final Stage stage;
    final SimCloudStack sim;
    final TestCloud.Host host;
    final TestCloud.Vm vm;
    /** All that were on h1. */
    final List<TestCloud.Vm> vms = new ArrayList<>();

    final Runnable killCoordinator;

    CloudStackStage() {
        this(UnaryOperator.identity(), false);
    }

    CloudStackStage(UnaryOperator<CellConfig> change, boolean dryRun) {
        stage = new Stage(
                DefaultCell.configs(5, Profile.FAST, STOP_VMS, false).stream()
                        .map(one -> change.apply(one.hooked(DefaultCell.ENFORCE)))
                        .toList(),
                42);
        stage.cell.hosts().forEach(one -> one.vms.heardEnds = 1);
        stage.h(1).adopt(vmOf(1));
        sim = new SimCloudStack(stage.cell);
        host = Objects.requireNonNull(sim.hosts.get(stage.h(1).id));
        vm = sim.cloud.addVm(vmOf(1).toString(), host);
        vms.add(vm);
        killCoordinator = sim.startCoordinator(dryRun);
        stage.run(4_000);
    }

    /** Further HA VMs on h1. */
    List<TestCloud.Vm> addVms(int count) {
        int first = vms.size();
        for (int number = first; number < first + count; number++) {
            VmId id = vmOf(100 + number);
            stage.h(1).adopt(id);
            vms.add(sim.cloud.addVm(id.toString(), host));
        }
        sim.api.pageSize = Math.max(2, vms.size() * 2 / 3);
        stage.run(2_000);
        return List.copyOf(vms.subList(first, vms.size()));
    }

    /** The router of all VMs so far. It is the youngest, so a declaration takes it last. */
    TestCloud.Vm addRouter() {
        List<TestCloud.Vm> guests = List.copyOf(vms);
        TestCloud.Vm router = addVms(1).get(0);
        router.type = TestCloud.Type.ROUTER;
        router.bootMs = 2_000;
        guests.forEach(guest -> guest.router = router);
        return router;
    }

    boolean runs(TestCloud.Vm one) {
        return one.state.equals("Running")
                && stage.cell.hosts().stream().anyMatch(on -> on.vms.isRunning(VmId.of(one.id)));
    }

    void allRunWithin(long ms, List<TestCloud.Vm> wanted) {
        stage.await(ms, () -> wanted.stream().allMatch(this::runs));
        long down = wanted.stream().filter(one -> !runs(one)).count();
        stage.must(down == 0, "I7", down + " of " + wanted.size() + " VMs are down; history: " + sim.history);
    }

    void loseHost() {
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS + 1_000);
    }

    void failOver() {
        loseHost();
        vmRunsWithin(GOAL_MS);
    }

    void within(long ms, BooleanSupplier so, String otherwise) {
        stage.must(stage.await(ms, so), "I7", otherwise + "; history: " + sim.history);
    }

    void vmRunsWithin(long ms) {
        within(ms, this::vmRuns, "the VM does not run");
    }

    boolean vmRuns() {
        return stage.cell.hosts().stream().anyMatch(one -> one.vms.isRunning(vmOf(1)));
    }

    /** The host boots, and after a while CloudStack must have it in this state, with no comment left on it. */
    String hostReturnsAs(String resourceState) {
        if (!stage.h(1).powered) {
            stage.h(1).powerOn();
        }
        stage.run(60_000);
        must(host.resourceState.equals(resourceState), "h1 ends " + host.resourceState + ", not " + resourceState);
        must(sim.api.annotationCount() == 0, "a mark is left");
        must(sim.cloud.killed.isEmpty(), "a forced stop hits a restarted VM");
        must(sim.cloud.allocator.violations.isEmpty(), "starts raced: " + sim.cloud.allocator.violations);
        return stage.verdict();
    }

    /** A person's call. */
    void user(String command, String id) {
        sim.api.handle("admin", command, Map.of("id", id));
        stage.run(2_500);
    }

    /** The changes that coordinators requested, in order. */
    List<String> calls() {
        return sim.api.changes.stream()
                .filter(change -> change.user().equals(SimCloudStack.USER))
                .map(change -> change.command())
                .toList();
    }

    void mustRecord(String text) {
        must(sim.history.stream().filter(line -> line.contains(text)).count() == 1, "not recorded once: " + text);
    }

    /** After a long while, no coordinator has changed anything. */
    void mustCallNothing() {
        stage.run(40_000);
        must(calls().isEmpty(), "a call is made");
    }

    void must(boolean so, String otherwise) {
        stage.must(so, "CLOUD", otherwise + "; history: " + sim.history);
    }
}
