package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.HostReports;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code qf power}: what the fence devices said when hosts looked at them last, and the end of a distrust. */
@Command(
        name = "power",
        description = "The hosts' fence devices.",
        subcommands = {PowerCommand.Status.class, PowerCommand.Trust.class})
final class PowerCommand {

    @Command(
            name = "trust",
            description = "Lets the agents use a host's fence devices again after those reported it as off while it was"
                    + " running. Exit code 0 if every agent took the order.")
    static final class Trust extends Subcommand.OnHost {
        @Mixin
        private ByOption by = new ByOption();

        @Option(
                names = "--why",
                required = true,
                paramLabel = "TEXT",
                description = "what was repaired; kept in the history")
        private String why;

        @Override
        int run() {
            Received<Receipts.DeviceTrust> receipt = qf.change(
                    path("/power/trust"),
                    new Requests.DeviceTrust(by.name, why),
                    Receipts.DeviceTrust.class,
                    "NOT cleared: ");
            receipt.print(qf, lines(receipt.value()));
            return receipt.value().missed().isEmpty() ? 0 : Exit.DEGRADED;
        }

        private static List<String> lines(Receipts.DeviceTrust done) {
            List<String> lines = new ArrayList<>();
            lines.add(
                    done.clearedOn().isEmpty()
                            ? "No agent that answered distrusted the fence devices of " + done.host() + "."
                            : "The fence devices of " + done.host() + " are no longer distrusted on "
                                    + Phrases.list(done.clearedOn()) + ".");
            done.missed()
                    .forEach(no -> lines.add(Text.printable(no.agent() + " may still distrust them (" + no.code() + ": "
                            + no.detail() + "). Repeat this command when its agent is back.")));
            return lines;
        }
    }

    /** One line for each host and each that asked its devices. */
    @Command(
            name = "status",
            description = "Shows the latest check of each fence device from each host. Switches nothing. Exit code 0 if"
                    + " all checks passed.")
    static final class Status extends Subcommand.InCell {
        @Override
        int run() {
            Received<HostReports.PowerPage> page = qf.get(inCell("/v1/power"), HostReports.PowerPage.class);
            return show(page, page.value().cells(), Status::isWell, Status::lines);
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
