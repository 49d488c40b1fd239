package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf plan --lose HOST}. */
@Command(
        name = "plan",
        description = "Where the VMs of a host would restart. Changes nothing. Exit code 1 if one would not fit.")
final class PlanCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(names = "--lose", required = true, paramLabel = "HOST", description = "the host to assume lost")
    private String host = "";

    @Option(names = "--cell", paramLabel = "CELL", description = "needed where the coordinator has several")
    private @Nullable String cell;

    @Override
    public Integer call() {
        JsonObject plan = qf.client()
                .get("/v1/plan?lose=" + RecoveryScreens.encoded(host)
                        + CellPages.query(cell).replace('?', '&'));
        List<JsonObject> vms = Screens.objects(plan, "vms");
        Table table = new Table().row("VM", "MIB", "TO", "REASON");
        vms.forEach(vm -> table.row(
                RecoveryScreens.name(vm),
                vm.getString("memoryMiB", "?"),
                vm.getString("destination", "-"),
                RecoveryScreens.reason(vm)));
        List<String> lines = new ArrayList<>(vms.isEmpty() ? List.of() : table.lines());
        lines.add("without " + plan.getString("lose") + ": "
                + vms.stream().filter(vm -> vm.containsKey("destination")).count() + " would restart, "
                + vms.stream().filter(RecoveryScreens::isStuck).count() + " would not fit");
        RecoveryScreens.print(qf, plan, lines);
        return plan.getBoolean("fits") ? Exit.OK : Exit.DEGRADED;
    }
}
