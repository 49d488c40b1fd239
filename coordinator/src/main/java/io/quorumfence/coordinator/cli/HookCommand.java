package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.HostReports;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;

/** {@code qf hook status}: whether libvirt starts VMs under claims only, on every host. */
@Command(name = "hook", description = "The libvirt hook on the hosts.", subcommands = HookCommand.Status.class)
final class HookCommand {

    /** One line a host, what it refused last, and the verdict. */
    @Command(
            name = "status",
            description = "Shows the hook's mode and refusals on each host. Exit code 0 if every host enforces, so that"
                    + " no VM can be started twice, by hand or otherwise.")
    static final class Status extends Subcommand.InCell {
        private static final int REFUSALS_SHOWN = 10;

        @Override
        int run() {
            Received<HostReports.HookPage> page = qf.get(inCell("/v1/hook"), HostReports.HookPage.class);
            return show(page, page.value().cells(), HostReports.CellHooks::inForce, Status::lines);
        }

        private static List<String> lines(HostReports.CellHooks cell) {
            Table table = new Table().row("CELL", "HOST", "HOOK", "ALLOWED", "REFUSED", "");
            List<String> refusals = new ArrayList<>();
            List<String> open = new ArrayList<>();
            for (HostReports.HostHook host : cell.hosts()) {
                table.row(
                        cell.cell(),
                        host.host(),
                        Objects.toString(host.mode(), "?"),
                        Objects.toString(host.allowed(), "?"),
                        Objects.toString(host.refused(), "?"),
                        Objects.toString(host.trouble(), ""));
                if (!Boolean.TRUE.equals(host.enforces())) {
                    open.add(host.host());
                }
                Text.orNone(host.refusals()).stream()
                        .limit(REFUSALS_SHOWN)
                        .forEach(refusal -> refusals.add("  " + host.host() + ", " + Text.age(refusal.agoMs()) + ": VM "
                                + Text.vm(refusal.vm(), refusal.vmName()) + ": " + refusal.why()));
            }
            List<String> lines = new ArrayList<>(table.lines());
            if (!refusals.isEmpty()) {
                lines.add("latest refusals:");
                lines.addAll(refusals);
            }
            lines.add(
                    open.isEmpty()
                            ? "IN FORCE: every host of " + cell.cell() + " enforces"
                            : "NOT in force in " + cell.cell() + ": a VM can be started without a permit on "
                                    + String.join(", ", open));
            return lines;
        }
    }
}
