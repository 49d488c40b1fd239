package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.HostReports;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf power status}: what the fence devices said when hosts looked at them last. */
@Command(name = "power", description = "The hosts' fence devices.", subcommands = PowerCommand.Status.class)
final class PowerCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    /** One line for each host and each that asked its devices. */
    @Command(
            name = "status",
            description = "Shows the latest check of each fence device from each host. Switches nothing. Exit code 0 if"
                    + " all checks passed.")
    static final class Status implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private PowerCommand parent;

        @Option(names = "--cell", paramLabel = "CELL")
        private @Nullable String cell;

        @Override
        public Integer call() {
            Received<HostReports.PowerPage> page =
                    Received.get(parent.qf, "/v1/power" + Text.inCell(cell), HostReports.PowerPage.class);
            return CellPages.show(
                    parent.qf, page, CellPages.some(page.value().cells(), cell), Status::isWell, Status::lines);
        }

        private static boolean isWell(HostReports.CellPower cell) {
            return cell.hosts().stream()
                    .allMatch(host -> host.answers()
                            && Text.orNone(host.devices()).stream().allMatch(HostReports.DeviceCheck::ok));
        }

        private static List<String> lines(HostReports.CellPower cell) {
            Table table = new Table().row("CELL", "DEVICES OF", "CHECKED BY", "POWER", "AGO", "");
            for (HostReports.HostPower host : cell.hosts()) {
                List<HostReports.DeviceCheck> devices = Text.orNone(host.devices());
                devices.forEach(device -> table.row(
                        cell.cell(),
                        device.host(),
                        host.host(),
                        device.power(),
                        Text.span(device.agoMs()),
                        (device.ok() ? "" : "NOT OK: ") + device.detail()));
                if (devices.isEmpty()) {
                    table.row(
                            cell.cell(),
                            "-",
                            host.host(),
                            "-",
                            "-",
                            Objects.toString(host.trouble(), "has checked no device (power.hosts)"));
                }
            }
            return table.lines();
        }
    }
}
