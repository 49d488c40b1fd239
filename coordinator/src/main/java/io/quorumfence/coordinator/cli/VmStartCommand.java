package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.protocol.IntentState;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.recovery.VmIntent;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.Target;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf vm start VM... [HOST]}. */
@Command(
        name = "start",
        description = "Starts VMs that are stopped or down, also if their host is dead. Several start in their start"
                + " order. Exit code 3 if one does not start, 4 if one is still starting.")
final class VmStartCommand extends VmOrder {
    @Parameters(
            arity = "1..*",
            paramLabel = "VM... [HOST]",
            hideParamSyntax = true,
            description = "UUIDs or libvirt names; without a host, each gets the best one")
    private List<String> words = new ArrayList<>();

    @Option(names = "--from", paramLabel = "HOST", description = "whose definition to use, if the hosts' differ")
    private @Nullable String from;

    @Option(
            names = "--force",
            description = "start a stopped VM whose definition may be out of date; this can lose data")
    private boolean force;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "how long to wait for the result; default 5m, and for several VMs until each has one")
    private @Nullable String wait;

    @Mixin
    private AuditOptions audit = new AuditOptions();

    @Override
    int run() throws InterruptedException {
        long waitNs = StopOptions.nanos("--wait", wait == null ? "5m" : wait);
        return carryOut(words, true, vms -> wait == null && vms > 1 ? Long.MAX_VALUE : waitNs, this::start);
    }

    private Result start(Target vm, Wait waiting) throws InterruptedException {
        CoordinatorClient.Answer answer = qf.client()
                .post(path(vm, "/start"), new Requests.VmStart(vm.host(), from, force, "0s", audit.by.name, audit.why));
        // The start of a VM that already runs makes no intent.
        boolean changes = answer.status() != 200 || answer.intent() != null;
        answer.body().put("changed", changes);
        return finish(this, vm, answer, waiting, VmIntent.Goal.START);
    }

    /** Waits for a start or for the move of a stopped VM. */
    static Result finish(VmOrder command, Target vm, CoordinatorClient.Answer answer, Wait wait, VmIntent.Goal goal)
            throws InterruptedException {
        boolean starts = goal == VmIntent.Goal.START;
        Received<PlannedVm> asked =
                answer.expect("VM " + vm.name() + ": ", 200, 202).as(PlannedVm.class);
        JsonObject shown = asked.json();
        int exit = answer.status() == 200 ? Exit.OK : Exit.PENDING;
        if (exit == Exit.PENDING && answer.intent() != null) {
            Wait.Look<IntentState> end = wait.forIntent(answer, command.cell);
            IntentState intent = end.value();
            exit = end.exit();
            if (exit == Exit.REFUSED) {
                throw new CliFault(
                        exit,
                        intent.code(),
                        "VM " + vm.name() + ": " + (intent.code().isEmpty() ? "" : intent.code() + ": ")
                                + intent.detail());
            }
            shown.put("detail", intent.detail());
            if (exit == Exit.OK) {
                shown.put("host", intent.host())
                        .put("state", starts ? "running" : "stopped")
                        .put("changed", intent.changed());
            }
        }
        PlannedVm now = Received.of(shown, PlannedVm.class).value();
        String done = starts ? "RUNNING: VM %s runs on %s" : "MIGRATED: VM %s is on %s, and stays off";
        return new Result(
                exit,
                shown,
                List.of(
                        exit == Exit.OK
                                ? done.formatted(now.name(), now.host()) + Text.after("; ", now.detail())
                                : (starts ? "STARTING" : "MIGRATING") + ": VM " + now.name()
                                        + Text.after(": ", now.detail()) + "; qf explain vm shows the result"));
    }
}
