package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.protocol.IntentState;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.wire.api.PolicyField;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

    @Command(name = "policy", description = "Shows a VM's recovery policy, or changes the parts that are given.")
    static final class Policy extends Subcommand.OnVm {
        @Option(names = "--reset", description = "go back to the VM's libvirt metadata and the defaults")
        private @Nullable Boolean reset;

        @Spec
        void addOptions(CommandSpec command) {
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
        int run() {
            JsonObject body = JsonObject.of("reset", reset);
            for (PolicyField field : PolicyField.ALL) {
                Object value = spec.findOption(field.dashedName()).getValue();
                body.put(field.name(), value instanceof List<?> list ? words(list) : value);
            }
            body.getMap().values().removeIf(Objects::isNull);
            Received<Receipts.VmWithPolicy> answer = body.isEmpty()
                    ? qf.get(path("/policy"), Receipts.VmWithPolicy.class)
                    : qf.client()
                            .post(path("/policy"), body, Duration.ZERO)
                            .expect("", 200)
                            .as(Receipts.VmWithPolicy.class);
            Table table = new Table().row("vm", answer.value().vm());
            answer.json()
                    .getJsonObject("policy")
                    .getMap()
                    .forEach((key, value) -> table.row(key, String.valueOf(value)));
            answer.print(qf, table.lines());
            return Exit.OK;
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
            description = "Live-migrates VMs, or moves stopped ones, with the checks of placement."
                    + " They then return to no earlier host."
                    + " Exit code 3 if one cannot move, 4 if one is still moving.")
    static final class Migrate extends VmOrder {
        @Parameters(
                arity = "1..*",
                paramLabel = "VM... [HOST]",
                hideParamSyntax = true,
                description = "without a host, each gets the best other one; a VM's own host keeps it there")
        private List<String> words = new ArrayList<>();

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
        int run() throws InterruptedException {
            long waitNs = wait.limitNs();
            return carryOut(words, true, vms -> waitNs, this::migrate);
        }

        private Result migrate(Target vm, Wait waiting) throws InterruptedException {
            CoordinatorClient.Answer answer = qf.client()
                    .post(path(vm, "/migrate"), new Requests.Migration(vm.host(), from, audit.by.name, audit.why));
            if (answer.status() != 200 || answer.text("state").equals(VmState.STOPPED.word())) {
                return VmStartCommand.finish(this, vm, answer, waiting, VmIntent.Goal.MOVE);
            }
            PlannedVm plan = answer.value(PlannedVm.class);
            Wait.Look<IntentState> end = waiting.forIntent(answer, cell);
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
                                    end.value().code(),
                                    "NOT MIGRATED: VM " + plan.name() + ": "
                                            + end.value().detail());
                    });
            PlannedVm now = MoveWait.look(qf, cell).vms().stream()
                    .filter(one -> one.vm().equals(plan.vm()))
                    .findFirst()
                    .orElse(plan);
            boolean changes = !plan.host().equals(plan.destination());
            return new Result(end.exit(), ApiJson.object(now).put("changed", changes), lines);
        }
    }

    @Command(
            name = "retry",
            description = "Forgets a VM's crashes, failed starts and aborted migrations, so that recovery tries again.")
    static final class Retry extends Subcommand.OnVm {
        @Option(
                names = "--force",
                description =
                        "start a held VM from its last known definition, although its disks or definition may have"
                                + " changed since; or let a VM that is not held start on an old DRBD replica;"
                                + " this can lose data")
        private boolean force;

        @Override
        int run() {
            String done = force
                    ? "VM " + vm + " may start from its last known definition"
                    : "the failures of VM " + vm + " are cleared";
            qf.change(path("/retry"), new Requests.Retry(force), Receipts.VmWithPolicy.class, "")
                    .print(qf, List.of(done + "; qf status shows what follows"));
            return Exit.OK;
        }
    }

    @Command(name = "forget", description = "Stops trying to restart a VM that is down. Deletes no definition or disk.")
    static final class Forget extends Subcommand.OnVm {
        @Option(
                names = "--definition",
                description = "instead, take a stopped VM whose host is gone out of the catalog")
        private boolean definition;

        @Override
        int run() {
            JsonObject body = definition ? JsonObject.of("definition", true) : new JsonObject();
            String done = definition
                    ? " has left the catalog; its disks stay"
                    : " is forgotten, and stays off until its owner starts it";
            qf.client()
                    .post(path("/forget"), body, Duration.ZERO)
                    .expect("", 200)
                    .as(Receipts.VmWithPolicy.class)
                    .print(qf, List.of("VM " + vm + done));
            return Exit.OK;
        }
    }
}
