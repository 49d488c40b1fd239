package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code qf recovery}: shows what recovery does about each VM, so that an operator finds the blocked and held ones. */
@Command(
        name = "recovery",
        description = "What automatic recovery does about each VM. Exit code 1 if one is blocked or held.")
final class RecoveryStatusCommand extends Subcommand.InCell {
    @Override
    int run() {
        Received<Recovery> page = qf.get(inCell("/v1/recovery"), Recovery.class);
        return show(
                page,
                page.value().cells(),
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
