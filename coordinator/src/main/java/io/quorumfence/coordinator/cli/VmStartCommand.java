package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.IntentState;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.recovery.VmIntent;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code qf vm start VM [HOST]}. */
@Command(
        name = "start",
        description = "Starts a VM that is stopped or down, also if its host is dead."
                + " Exit code 3 if it does not start, 4 if it is still starting.")
final class VmStartCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private VmRecoveryCommands.NamedVm vm = new VmRecoveryCommands.NamedVm();

    @Parameters(index = "1", arity = "0..1", paramLabel = "HOST", description = "default: the best host")
    private @Nullable String host;

    @Option(names = "--from", paramLabel = "HOST", description = "whose definition to use, if the hosts' differ")
    private @Nullable String from;

    @Option(
            names = "--force",
            description = "start a stopped VM whose definition may be out of date; this can lose data")
    private boolean force;

    @Option(names = "--wait", paramLabel = "TIME", description = "how long to wait for the result; default 5m")
    private String wait = "5m";

    @Mixin
    private AuditOptions audit = new AuditOptions();

    @Override
    public Integer call() throws InterruptedException {
        Qf qf = RecoveryScreens.root(spec);
        Wait waiting = new Wait(qf, StopOptions.nanos("--wait", wait));
        CoordinatorClient.Answer answer = ask(qf);
        // The start of a VM that already runs makes no intent.
        boolean changes = answer.status() != 200 || answer.intent() != null;
        answer.body().put("changed", changes);
        return finish(qf, answer, vm, waiting, VmIntent.Goal.START);
    }

    private CoordinatorClient.Answer ask(Qf qf) {
        return qf.client()
                .post(
                        vm.path("/start"),
                        ApiJson.object(new Requests.VmStart(host, from, force, "0s", audit.by.name, audit.why)),
                        Duration.ZERO);
    }

    /** Waits for a start or for the move of a stopped VM, prints the outcome, and returns the exit code. */
    static int finish(
            Qf qf, CoordinatorClient.Answer answer, VmRecoveryCommands.NamedVm vm, Wait wait, VmIntent.Goal goal)
            throws InterruptedException {
        boolean starts = goal == VmIntent.Goal.START;
        Received<PlannedVm> asked = Received.accepted(answer, PlannedVm.class, "VM " + vm.name() + ": ");
        JsonObject shown = asked.json();
        int exit = answer.status() == 200 ? Exit.OK : Exit.PENDING;
        if (exit == Exit.PENDING && answer.intent() != null) {
            Wait.Look<IntentState> end = wait.forIntent(answer, vm.cell());
            IntentState intent = end.value();
            exit = end.exit();
            if (exit == Exit.REFUSED) {
                throw new CliFault(
                        exit,
                        Text.printable("VM " + vm.name() + ": " + (intent.code().isEmpty() ? "" : intent.code() + ": ")
                                + intent.detail()));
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
        asked.print(
                qf,
                List.of(
                        exit == Exit.OK
                                ? done.formatted(now.name(), now.host()) + Text.after("; ", now.detail())
                                : (starts ? "STARTING" : "MIGRATING") + ": VM " + now.name()
                                        + Text.after(": ", now.detail()) + "; qf explain vm shows the result"));
        return exit;
    }
}
