package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** {@code qf recovery}. */
@Command(
        name = "recovery",
        description = "What automatic recovery does about each VM. Exit code 1 if one is blocked or held.")
final class RecoveryStatusCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Mixin
    private CellOption cell = new CellOption();

    @Override
    public Integer call() {
        Received<Recovery> page = Received.get(qf, "/v1/recovery" + Text.inCell(cell.name), Recovery.class);
        return CellPages.show(
                qf,
                page,
                CellPages.some(page.value().cells(), cell.name),
                one -> one.current() && one.vms().stream().noneMatch(PlannedVm::isStuck),
                RecoveryStatusCommand::lines);
    }

    private static List<String> lines(Recovery.CellRecovery cell) {
        List<String> lines = new ArrayList<>();
        lines.add("cell " + cell.cell() + ": recovery mode " + cell.mode()
                + (cell.current() ? "" : "; waiting for the agents, so this may be out of date"));
        cell.drained()
                .forEach(host ->
                        lines.add("host " + host.host() + " is drained by " + host.by() + Text.after(": ", host.why())
                                + (host.estimate() == null
                                        ? ""
                                        : "; its VMs leave in " + MigrationLines.estimate(host.estimate()))));
        lines.addAll(RecoveryScreens.table(cell.vms()));
        lines.addAll(RecoveryScreens.afterAbort(cell.vms()));
        List<String> migrations = MigrationLines.of(cell.migrations());
        if (!migrations.isEmpty()) {
            lines.addAll(List.of("", "Migrating:"));
            lines.addAll(Text.indented(migrations));
        }
        List<String> away = RecoveryScreens.away(cell.away());
        if (!away.isEmpty()) {
            lines.add("");
            lines.addAll(away);
        }
        return lines;
    }
}
