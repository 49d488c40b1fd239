package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.IntentState;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.coordinator.view.VmState;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.wire.api.PolicyField;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code qf vm policy|migrate|retry|forget VM}. */
final class VmRecoveryCommands {
    private VmRecoveryCommands() {}

    /** The VM that a command is about. */
    static final class NamedVm {
        @Parameters(index = "0", paramLabel = "VM", description = "UUID or libvirt name")
        private String name = "";

        @Mixin
        private CellOption cell = new CellOption();

        String name() {
            return name;
        }

        @Nullable
        String cell() {
            return cell.name;
        }

        String path(String below) {
            return "/v1/vms/" + Text.encoded(name) + below + Text.inCell(cell.name);
        }
    }

    @Command(name = "policy", description = "Shows a VM's recovery policy, or changes the parts that are given.")
    static final class Policy implements Runnable {
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedVm vm;

        @Option(names = "--reset", description = "go back to the VM's libvirt metadata and the defaults")
        private @Nullable Boolean reset;

        @Spec
        void addOptions(CommandSpec command) {
            spec = command;
            for (PolicyField field : PolicyField.ALL) {
                OptionSpec.Builder option = OptionSpec.builder("--" + field.dashedName())
                        .type(field.type())
                        .negatable(field.type() == Boolean.class)
                        .paramLabel(field.option().label())
                        .description(field.option().help());
                if (field.type() == List.class) {
                    option.auxiliaryTypes(String.class).splitRegex(",");
                }
                command.addOption(option.build());
            }
        }

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            JsonObject body = JsonObject.of("reset", reset);
            for (PolicyField field : PolicyField.ALL) {
                Object value = spec.findOption(field.dashedName()).getValue();
                body.put(field.name(), value instanceof List<?> list ? words(list) : value);
            }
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

        private static List<String> words(List<?> given) {
            return given.stream()
                    .map(word -> word.toString().strip())
                    .filter(word -> !word.isEmpty())
                    .toList();
        }
    }

    @Command(
            name = "migrate",
            description = "Live-migrates a VM, or moves a stopped one, with the checks of placement."
                    + " It then returns to no earlier host."
                    + " Exit code 3 if it cannot move, 4 if it is still moving.")
    static final class Migrate implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedVm vm;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "HOST",
                description = "default: the best other host; its own host keeps it there")
        private @Nullable String host;

        @Option(
                names = "--from",
                paramLabel = "HOST",
                description = "whose definition, if those of a stopped VM differ")
        private @Nullable String from;

        @Mixin
        private AuditOptions audit = new AuditOptions();

        @Mixin
        private MoveWait wait = new MoveWait();

        @Override
        public Integer call() throws InterruptedException {
            Qf qf = RecoveryScreens.root(spec);
            Wait waiting = new Wait(qf, wait.limitNs());
            CoordinatorClient.Answer answer = ask(qf, new Requests.Migration(host, from, audit.by.name, audit.why));
            if (answer.status() != 200 || answer.text("state").equals(VmState.STOPPED.word())) {
                return VmStartCommand.finish(qf, answer, vm, waiting, VmIntent.Goal.MOVE);
            }
            PlannedVm plan = Received.of(answer.body(), PlannedVm.class).value();
            Wait.Look<IntentState> end = waiting.forIntent(answer, vm.cell());
            List<String> partners = end.value().partners();
            List<String> lines = new ArrayList<>(end.progress());
            lines.add(
                    switch (end.exit()) {
                        case Exit.OK ->
                            (plan.host().equals(plan.destination()) ? "STAYS" : "MIGRATED") + ": VM " + plan.name()
                                    + " is on " + plan.destination()
                                    + (partners.isEmpty() ? "" : ", together with " + Phrases.some(partners));
                        case Exit.PENDING ->
                            "MIGRATING: VM " + plan.name() + " is on its way to " + plan.destination()
                                    + "; see qf recovery";
                        default ->
                            throw new CliFault(
                                    Exit.REFUSED,
                                    Text.printable("NOT MIGRATED: VM " + plan.name() + ": "
                                            + end.value().detail()));
                    });
            PlannedVm now = MoveWait.look(qf, vm.cell()).vms().stream()
                    .filter(one -> one.vm().equals(plan.vm()))
                    .findFirst()
                    .orElse(plan);
            Text.print(qf, ApiJson.object(now), lines);
            return end.exit();
        }

        private CoordinatorClient.Answer ask(Qf qf, Requests.Migration body) {
            return qf.client().post(vm.path("/migrate"), ApiJson.object(body), Duration.ZERO);
        }
    }

    @Command(
            name = "retry",
            description = "Forgets a VM's crashes, failed starts and aborted migrations, so that recovery tries again.")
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
                                + " changed since; or let a VM that is not held start on an old DRBD replica;"
                                + " this can lose data")
        private boolean force;

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            String done = force
                    ? "VM " + vm.name + " may start from its last known definition"
                    : "the failures of VM " + vm.name + " are cleared";
            Received.change(qf, vm.path("/retry"), new Requests.Retry(force), Receipts.VmWithPolicy.class, "")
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

        @Option(
                names = "--definition",
                description = "instead, take a stopped VM whose host is gone out of the catalog")
        private boolean definition;

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            String done = definition
                    ? " has left the catalog; its disks stay"
                    : " is forgotten, and stays off until its owner starts it";
            Received.change(
                            qf,
                            vm.path("/forget"),
                            definition ? JsonObject.of("definition", true) : new JsonObject(),
                            Receipts.VmWithPolicy.class,
                            "")
                    .print(qf, List.of("VM " + vm.name + done));
        }
    }
}
