package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.CloudStackAttacks.on;
import static io.quorumfence.sim.script.CloudStackStage.GOAL_MS;
import static io.quorumfence.sim.script.CloudStackStage.START;
import static io.quorumfence.sim.script.CloudStackStage.STOP;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;

/** VMs that CloudStack leaves Stopped because the hook refused them. */
final class CloudStackVmAttacks {
    private CloudStackVmAttacks() {}

    static List<Attack> all() {
        return List.of(
                on("refused-vm", "CloudStack restarts a VM before the proof", CloudStackVmAttacks::refused),
                on("refused-vm-missing", "the same after a report of the VM's end", CloudStackVmAttacks::missing),
                on("refused-vm-stopped", "its owner then stops it in a project", CloudStackVmAttacks::stopped),
                on("refused-vm-retried", "CloudStack's HA retries after the stop", CloudStackVmAttacks::retried),
                on("refused-vm-alive", "the refused VM still runs", CloudStackVmAttacks::alive),
                on("refused-vm-without-ha", "a second start is refused, then it ends", CloudStackVmAttacks::noHa),
                on("refused-vm-ran-since", "it runs, and is stopped without a trace", CloudStackVmAttacks::ranSince),
                on("refused-vm-long-ago", "the stop's event is purged since", CloudStackVmAttacks::longAgo),
                on("refused-vm-failing", "qemu fails on every host for a while", CloudStackVmAttacks::failing),
                on("refused-vm-second-death", "a host falls silent during the reading", CloudStackVmAttacks::silent),
                new Attack("cloudstack-refused-vm-dry-run", "it is refused in a dry run", CloudStackVmAttacks::dryRun));
    }

    private static void refuseEarlyRestart(CloudStackStage s) {
        s.stage.powerOff(1);
        s.sim.cloud.findsDown(s.host);
        awaitRefusal(s);
    }

    private static void awaitRefusal(CloudStackStage s) {
        s.within(5_000, () -> s.vm.state.equals("Starting"), "CloudStack tries no start");
        s.stage.must(s.stage.await(30_000, () -> s.vm.state.equals("Stopped")), "SCRIPT", "the start is not refused");
    }

    private static String startsOnceAfterProof(CloudStackStage s) {
        DefaultCell.mustBeProven(s.stage, 1, DefaultCell.FAST_BUDGET_MS);
        s.must(!s.calls().contains(START), "a start is requested before the proof");
        s.vmRunsWithin(GOAL_MS);
        s.stage.run(30_000);
        s.must(Collections.frequency(s.calls(), START) == 1, "the calls are " + s.calls());
        return s.stage.verdict();
    }

    private static String neverStarts(CloudStackStage s) {
        s.stage.run(60_000);
        s.stage.must(!s.calls().contains(START), "OWNER", "a start is requested; history: " + s.sim.history);
        return s.stage.verdict();
    }

    private static String refused(CloudStackStage s) {
        s.user(STOP, s.vm.id);
        s.user(START, s.vm.id);
        s.stage.run(3_000);
        refuseEarlyRestart(s);
        return startsOnceAfterProof(s);
    }

    private static String missing(CloudStackStage s) {
        s.stage.powerOff(1);
        s.host.state = "Down";
        s.sim.cloud.findsMissing(s.vm);
        awaitRefusal(s);
        return startsOnceAfterProof(s);
    }

    private static String stopped(CloudStackStage s) {
        s.vm.project = "project1";
        refuseEarlyRestart(s);
        s.user(STOP, s.vm.id);
        return neverStarts(s);
    }

    private static String retried(CloudStackStage s) {
        s.killCoordinator.run();
        refuseEarlyRestart(s);
        s.user(STOP, s.vm.id);
        s.stage.cell.hosts().forEach(host -> host.vms.isQemuBroken = true);
        s.stage.run(610_000);
        s.sim.startCoordinator(false);
        return neverStarts(s);
    }

    /** CloudStack has lost a host that lives. */
    private static String alive(CloudStackStage s) {
        s.sim.connectsAgents = false;
        s.sim.cloud.findsDown(s.host);
        awaitRefusal(s);
        return neverStarts(s);
    }

    private static String noHa(CloudStackStage s) {
        s.vm.isHa = false;
        s.sim.start(s.vm.id, "h2", runs -> {});
        s.stage.run(500);
        s.sim.stop(s.vm.id, "h1");
        s.sim.cloud.findsMissing(s.vm);
        return neverStarts(s);
    }

    private static String ranSince(CloudStackStage s) {
        s.sim.start(s.vm.id, "h2", runs -> {});
        s.stage.run(15_000);
        s.user(STOP, s.vm.id);
        s.sim.cloud.purgeEvents();
        return neverStarts(s);
    }

    private static String longAgo(CloudStackStage s) {
        s.user(STOP, s.vm.id);
        s.sim.cloud.purgeEvents();
        s.sim.refused(s.stage.h(2), DefaultCell.vmOf(1), Duration.ofDays(2).toMillis());
        return neverStarts(s);
    }

    private static String failing(CloudStackStage s) {
        refuseEarlyRestart(s);
        s.stage.cell.hosts().forEach(host -> host.vms.isQemuBroken = true);
        s.stage.run(120_000);
        s.must(Collections.frequency(s.calls(), START) <= 14, "the starts are not spaced out");
        s.stage.cell.hosts().forEach(host -> host.vms.isQemuBroken = false);
        s.vmRunsWithin(15_000);
        return s.stage.verdict();
    }

    private static String silent(CloudStackStage s) {
        s.killCoordinator.run();
        refuseEarlyRestart(s);
        s.stage.run(20_000);
        s.stage.must(s.vm.state.equals("Stopped"), "SCRIPT", "CloudStack has restarted the VM");
        s.sim.startCoordinator(false);
        // The first reading leads to a snapshot of the capacity, and that to the start.
        s.sim.beforeVmReading =
                () -> s.sim.beforeVmReading = () -> s.stage.cell.faults.cut(0, s.stage.cell.faults.gates(), 1, 1);
        return neverStarts(s);
    }

    private static String dryRun() {
        CloudStackStage s = new CloudStackStage(UnaryOperator.identity(), true);
        refuseEarlyRestart(s);
        neverStarts(s);
        s.mustRecord("dry run: would call " + START);
        return s.stage.verdict();
    }
}
