package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.IntentState;
import io.quorumfence.coordinator.view.Stopping;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code qf vm shutdown|stop VM}. */
final class VmStopCommands {

    private VmStopCommands() {}

    @Command(
            name = "shutdown",
            description = "Asks a VM's guest to shut down. The VM then stays off."
                    + " Exit code 3 if it keeps running, 4 if it is still shutting down.")
    static final class ShutDown implements Callable<Integer> {
        @Mixin
        private Target target = new Target();

        @Option(
                names = {"--deadline", "--timeout"},
                paramLabel = "TIME",
                description = "how long to keep asking; default 5m")
        private @Nullable String deadline;

        @Option(
                names = {"-f", "--force"},
                description = "the same as qf vm stop")
        private boolean force;

        @Override
        public Integer call() throws InterruptedException {
            if (force && deadline != null) {
                throw new CliFault(Exit.USAGE, "--force stops the VM at once, and takes no --deadline");
            }
            return force ? target.destroy() : target.shutDown(deadline == null ? "5m" : deadline);
        }
    }

    @Command(
            name = "stop",
            description = "Stops a VM at once, like pulling its plug. The VM then stays off."
                    + " Exit code 3 if it keeps running, 4 if it is still stopping.")
    static final class Destroy implements Callable<Integer> {
        @Mixin
        private Target target = new Target();

        @Override
        public Integer call() throws InterruptedException {
            return target.destroy();
        }
    }

    /** The VM, the order and the wait for its end. */
    static final class Target {
        @Spec(Spec.Target.MIXEE)
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "VM", description = "UUID or libvirt name")
        private String name = "";

        @Mixin
        private StopOptions options = new StopOptions();

        int shutDown(String deadline) throws InterruptedException {
            return stop("/shutdown", options.request(deadline));
        }

        int destroy() throws InterruptedException {
            return stop("/stop", options.request());
        }

        private int stop(String route, Record body) throws InterruptedException {
            Qf qf = RecoveryScreens.root(spec);
            Wait wait = new Wait(qf, options.waitNs());
            String path = "/v1/vms/" + Text.encoded(name) + route + Text.inCell(options.cell.name);
            CoordinatorClient.Answer answer = qf.client().post(path, ApiJson.object(body), Duration.ZERO);
            Stopping.VmStop vm = Received.accepted(answer, Stopping.VmStop.class, "VM " + name + ": ")
                    .value();
            Wait.Look<IntentState> end = wait.forIntent(answer, options.cell.name);
            switch (end.exit()) {
                case Exit.OK ->
                    print(qf, vm, "stopped", end.value().changed(), "is off, and stays off until you start it");
                case Exit.PENDING ->
                    print(qf, vm, "stopping", true, "has not ended yet on " + vm.host() + "; see qf vms");
                default ->
                    throw new CliFault(
                            Exit.REFUSED,
                            Text.printable("NOT STOPPED: VM " + vm.name() + " on " + vm.host() + ": "
                                    + end.value().detail()));
            }
            return end.exit();
        }

        private static void print(Qf qf, Stopping.VmStop vm, String state, boolean changed, String text) {
            Text.print(
                    qf,
                    ApiJson.object(new Stopping.VmStop(vm.vm(), vm.name(), vm.host(), state))
                            .put("changed", changed),
                    List.of(state.toUpperCase(Locale.ROOT) + ": VM " + vm.name() + " " + text));
        }
    }
}
