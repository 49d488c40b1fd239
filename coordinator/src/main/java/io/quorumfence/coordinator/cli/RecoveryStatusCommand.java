package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf recovery}. */
@Command(
        name = "recovery",
        description = "What automatic recovery does about each VM. Exit code 1 if one is blocked or held.")
final class RecoveryStatusCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(names = "--cell", paramLabel = "CELL", description = "only this cell")
    private @Nullable String cell;

    @Override
    public Integer call() {
        return CellPages.show(
                qf,
                "/v1/recovery",
                cell,
                one -> one.getBoolean("current")
                        && Screens.objects(one, "vms").stream().noneMatch(RecoveryScreens::isStuck),
                RecoveryStatusCommand::lines);
    }

    private static List<String> lines(JsonObject cell) {
        List<String> lines = new ArrayList<>();
        lines.add("cell " + cell.getString("cell") + ": recovery mode " + cell.getString("mode")
                + (cell.getBoolean("current") ? "" : "; waiting for the agents, so this may be out of date"));
        Screens.objects(cell, "drained")
                .forEach(host -> lines.add("host " + host.getString("host") + " is drained by " + host.getString("by")
                        + (host.getString("why").isEmpty() ? "" : ": " + host.getString("why"))));
        lines.addAll(RecoveryScreens.table(Screens.objects(cell, "vms")));
        return lines;
    }
}
