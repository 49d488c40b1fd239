package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.protocol.IntentState;
import io.quorumfence.coordinator.protocol.Stopping;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import java.lang.annotation.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf vm shutdown|stop VM...}. */
final class VmStopCommands {

    private VmStopCommands() {}

    @Command(
            name = "shutdown",
            description = "Asks the guests of VMs to shut down. The VMs then stay off."
                    + " Exit code 3 if one keeps running, 4 if one is still shutting down.")
    static final class ShutDown extends Stop {
        @Option(
                names = {"--deadline", "--timeout"},
                paramLabel = "TIME",
                description = "how long to keep asking; default 5m")
        private @Nullable String deadline;

        @Option(
                names = {"-f", "--force"},
                description = "the same as qf vm stop, which loses unsaved data")
        private boolean force;

        @Override
        int run() throws InterruptedException {
            if (force && deadline != null) {
                throw new CliFault(Exit.USAGE, "--force stops the VM at once, and takes no --deadline");
            }
            return force ? destroy() : shutDown(deadline == null ? "5m" : deadline);
        }
    }

    @Command(
            name = "stop",
            description = "Stops VMs at once, like pulling their plugs, which loses unsaved data. They then stay off."
                    + " Exit code 3 if one keeps running, 4 if one is still stopping.")
    static final class Destroy extends Stop {
        @Override
        int run() throws InterruptedException {
            return destroy();
        }
    }

    /** The VMs, the order and the wait for their end. */
    abstract static class Stop extends VmOrder {
        @Parameters(arity = "1..*", paramLabel = "VM", description = "UUID or libvirt name")
        private List<String> words = new ArrayList<>();

        @Mixin
        private StopOptions options = new StopOptions();

        int shutDown(String deadline) throws InterruptedException {
            return stop("/shutdown", options.request(deadline));
        }

        int destroy() throws InterruptedException {
            return stop("/stop", options.request());
        }

        private int stop(String route, Record body) throws InterruptedException {
            long waitNs = options.waitNs();
            return carryOut(words, false, vms -> waitNs, (vm, wait) -> stop(vm, route, body, wait));
        }

        private Result stop(Target vm, String route, Record body, Wait wait) throws InterruptedException {
            CoordinatorClient.Answer answer = qf.client().post(path(vm, route), body);
            Stopping.VmStop stop =
                    answer.expect("VM " + vm.name() + ": ", 200, 202).value(Stopping.VmStop.class);
            Wait.Look<IntentState> end = wait.forIntent(answer, cell);
            if (end.exit() == Exit.REFUSED) {
                throw new CliFault(
                        Exit.REFUSED,
                        end.value().code(),
                        "NOT STOPPED: VM " + stop.name() + " on " + stop.host() + ": "
                                + end.value().detail());
            }
            boolean isOff = end.exit() == Exit.OK;
            String state = isOff ? "stopped" : "stopping";
            String text = isOff
                    ? "is off, and stays off until you start it"
                    : "has not ended yet on " + stop.host() + "; see qf vms";
            return new Result(
                    end.exit(),
                    ApiJson.object(new Stopping.VmStop(stop.vm(), stop.name(), stop.host(), state))
                            .put("changed", !isOff || end.value().changed()),
                    List.of(state.toUpperCase(Locale.ROOT) + ": VM " + stop.name() + " " + text));
        }
    }
}
