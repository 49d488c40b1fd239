package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code qf hook status}: whether libvirt starts VMs under claims only, on every host. */
@Command(name = "hook", description = "Libvirt's hook on the hosts.", subcommands = HookCommand.Status.class)
final class HookCommand implements Runnable {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "say what to do: status");
    }

    /** One line a host, what it refused last, and the verdict. */
    @Command(
            name = "status",
            description = "Mode and answers of the hook on each host. Exit code 0 once every host enforces: only then"
                    + " no VM starts twice, whoever starts it.")
    static final class Status implements Callable<Integer> {
        private static final int REFUSALS_SHOWN = 10;

        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private HookCommand parent;

        @Option(names = "--cell", paramLabel = "CELL")
        private @Nullable String cell;

        @Override
        public Integer call() {
            return CellPages.show(parent.qf, "/v1/hook", cell, one -> one.getBoolean("inForce"), Status::lines);
        }

        private static List<String> lines(JsonObject cell) {
            Table table = new Table().row("CELL", "HOST", "HOOK", "ALLOWED", "REFUSED", "");
            List<String> refusals = new ArrayList<>();
            List<String> open = new ArrayList<>();
            for (JsonObject host : Screens.objects(cell, "hosts")) {
                String name = host.getString("host");
                table.row(
                        cell.getString("cell"),
                        name,
                        host.getString("mode", "?"),
                        host.getValue("allowed", "?").toString(),
                        host.getValue("refused", "?").toString(),
                        host.getString("trouble", ""));
                if (!host.getBoolean("enforces", false)) {
                    open.add(name);
                }
                for (JsonObject refusal : Screens.objects(host, "refusals").stream()
                        .limit(REFUSALS_SHOWN)
                        .toList()) {
                    refusals.add("  " + name + ", " + Screens.span(refusal.getLong("agoMs")) + " ago: VM "
                            + refusal.getString("vm") + ": " + refusal.getString("why"));
                }
            }
            List<String> lines = new ArrayList<>(table.lines());
            if (!refusals.isEmpty()) {
                lines.add("not allowed lately:");
                lines.addAll(refusals);
            }
            lines.add(
                    open.isEmpty()
                            ? "IN FORCE: every host of " + cell.getString("cell") + " enforces"
                            : "NOT in force in " + cell.getString("cell") + ": a VM can be started behind its back on "
                                    + String.join(", ", open));
            return lines;
        }
    }
}
