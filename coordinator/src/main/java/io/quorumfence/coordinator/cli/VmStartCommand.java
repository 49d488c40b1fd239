package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.message.ApiRefusal;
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

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "how long to wait for the result; at most and by default 5m")
    private String wait = "5m";

    @Mixin
    private AuditOptions audit = new AuditOptions();

    @Override
    public Integer call() {
        Qf qf = RecoveryScreens.root(spec);
        CoordinatorClient.Answer answer = qf.client()
                .post(
                        vm.path("/start"),
                        ApiJson.object(new Requests.VmStart(host, from, force, wait, audit.by, audit.why)),
                        Duration.ZERO);
        if (ApiRefusal.NOT_FOUND.is(answer.text("code"))) {
            throw new CliFault(
                    Exit.UNAVAILABLE, "this coordinator is of an earlier release; upgrade it, or use virsh start");
        }
        return print(qf, answer, vm.name(), "RUNNING: VM %s runs on %s", "STARTING");
    }

    /**
     * Prints the answer to a start or to the move of a stopped VM, and returns the exit code.
     *
     * @param done a format for the VM's name and host
     */
    static int print(Qf qf, CoordinatorClient.Answer answer, String asked, String done, String pending) {
        if (answer.status() != 200 && answer.status() != 202) {
            throw Received.fault(answer, "VM " + asked + ": ");
        }
        Received<PlannedVm> received = Received.of(answer.body(), PlannedVm.class);
        PlannedVm now = received.value();
        String line = answer.status() == 200
                ? done.formatted(now.name(), now.host()) + Text.after("; ", now.detail())
                : pending + ": VM " + now.name() + ": " + now.detail() + "; qf explain vm shows the result";
        received.print(qf, List.of(line));
        return answer.status() == 200 ? Exit.OK : Exit.PENDING;
    }
}
