package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code qf vm policy|retry|forget VM}. */
final class VmRecoveryCommands {
    private VmRecoveryCommands() {}

    /** The VM that a command is about. */
    static final class NamedVm {
        @Parameters(paramLabel = "VM", description = "UUID or libvirt name")
        private String name = "";

        @Option(names = "--cell", paramLabel = "CELL", description = "needed where the coordinator has several")
        private @Nullable String cell;

        String path(String below) {
            return "/v1/vms/" + Text.encoded(name) + below + Text.inCell(cell);
        }
    }

    @Command(name = "policy", description = "Shows a VM's recovery policy, or changes the parts that are given.")
    static final class Policy implements Runnable {
        @Spec
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedVm vm;

        @Option(names = "--restart", negatable = true, description = "whether it is restarted")
        private @Nullable Boolean restart;

        @Option(names = "--priority", paramLabel = "N", description = "-1000 to 1000; the higher one starts first")
        private @Nullable Integer priority;

        @Option(names = "--hosts", split = ",", paramLabel = "HOST", description = "allowed hosts; '' for any")
        private @Nullable List<String> hosts;

        @Option(names = "--apart", split = ",", paramLabel = "GROUP", description = "keep-apart groups; '' for none")
        private @Nullable List<String> apart;

        @Option(names = "--max-restarts", paramLabel = "N", description = "restarts after crashes in a row")
        private @Nullable Integer maxRestarts;

        @Option(
                names = "--accept-risk",
                negatable = true,
                description = "whether the cell is healthy although this VM would not come back")
        private @Nullable Boolean acceptRisk;

        @Option(
                names = "--after",
                split = ",",
                paramLabel = "VM",
                description = "restart once these are ready; '' for none")
        private @Nullable List<String> after;

        @Option(names = "--after-timeout", paramLabel = "TIME", description = "then restart without them, such as 5m")
        private @Nullable String afterTimeout;

        @Option(
                names = "--ready",
                paramLabel = "agent|TIME",
                description = "it is ready when its guest agent answers, or this long after its start")
        private @Nullable String ready;

        @Option(
                names = "--reset-after",
                paramLabel = "TIME|off",
                description = "reset it when its guest agent is silent and it does no I/O for this long")
        private @Nullable String resetAfter;

        @Option(names = "--reset", description = "go back to the VM's libvirt metadata and the defaults")
        private @Nullable Boolean reset;

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            JsonObject body = JsonObject.of(
                    "restart",
                    restart,
                    "priority",
                    priority,
                    "hosts",
                    words(hosts),
                    "apart",
                    words(apart),
                    "maxRestarts",
                    maxRestarts,
                    "acceptRisk",
                    acceptRisk,
                    "reset",
                    reset);
            body.put("after", words(after))
                    .put("afterTimeout", afterTimeout)
                    .put("ready", ready)
                    .put("resetAfter", resetAfter);
            body.getMap().values().removeIf(Objects::isNull);
            Received<Receipts.VmWithPolicy> answer = body.isEmpty()
                    ? Received.get(qf, vm.path("/policy"), Receipts.VmWithPolicy.class)
                    : Received.change(qf, vm.path("/policy"), body, Receipts.VmWithPolicy.class, "");
            Table table = new Table().row("vm", answer.value().vm());
            answer.json()
                    .getJsonObject("policy")
                    .getMap()
                    .forEach((key, value) -> table.row(key, String.valueOf(value)));
            answer.print(qf, table.lines());
        }

        private static @Nullable List<String> words(@Nullable List<String> given) {
            return given == null
                    ? null
                    : given.stream()
                            .map(String::strip)
                            .filter(word -> !word.isEmpty())
                            .toList();
        }
    }

    @Command(name = "retry", description = "Forgets a VM's crashes and failed starts, so that a held VM is restarted.")
    static final class Retry implements Runnable {
        @Spec
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedVm vm;

        @Option(
                names = "--force",
                description =
                        "start a held VM from its last known definition, although its disks or definition may have"
                                + " changed since; this can lose data")
        private boolean force;

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            String done = force
                    ? "VM " + vm.name + " may start from its last known definition"
                    : "the failures of VM " + vm.name + " are cleared";
            // An older coordinator refuses the field.
            Received.change(
                            qf,
                            vm.path("/retry"),
                            new Requests.Retry(force ? true : null),
                            Receipts.VmWithPolicy.class,
                            "")
                    .print(qf, List.of(done + "; qf status shows what follows"));
        }
    }

    @Command(name = "forget", description = "Stops trying to restart a VM that is down. Deletes no definition or disk.")
    static final class Forget implements Runnable {
        @Spec
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedVm vm;

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            Received.change(qf, vm.path("/forget"), new JsonObject(), Receipts.VmWithPolicy.class, "")
                    .print(qf, List.of("VM " + vm.name + " is forgotten, and stays off until its owner starts it"));
        }
    }
}
