package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.CloudStackReport;
import io.quorumfence.coordinator.protocol.Event;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code qf cloudstack}: shows an operator whether CloudStack is set up to restart VMs, and which still wait. */
@Command(
        name = "cloudstack",
        description = "Checks CloudStack, and shows VMs to restart and the latest calls. Exit code 1 for a problem.")
final class CloudStackCommand extends Subcommand.InCell {
    @Override
    int run() {
        Received<CloudStackReport> page = qf.get(inCell("/v1/cloudstack"), CloudStackReport.class);
        if (page.value().cells().isEmpty()) {
            throw new CliFault(
                    Exit.USAGE,
                    "this coordinator runs with no cloudstack section" + (cell == null ? "" : " for cell " + cell));
        }
        return show(page, page.value().cells(), CloudStackCommand::isWell, this::lines);
    }

    private static boolean isWell(CloudStackReport.CellFindings cell) {
        return cell.findings().stream().allMatch(finding -> Set.of("OK", "NOTE").contains(finding.level()));
    }

    private List<String> lines(CloudStackReport.CellFindings checked) {
        List<String> lines = new ArrayList<>(List.of("cell " + checked.cell()));
        for (CloudStackReport.CheckResult finding : checked.findings()) {
            lines.add("  %-4s  %s".formatted(finding.level(), finding.text()));
            if (!finding.remedy().isEmpty()) {
                lines.add("        Remedy: " + finding.remedy());
            }
        }
        String path = "/v1/events" + Text.inCell(checked.cell()) + "&kind=cloudstack&limit=20";
        List<Event> events = qf.read(path, Event.Events.class).events();
        lines.add(events.isEmpty() ? "no calls so far" : "latest calls, newest first");
        for (Event event : events) {
            String vm = event.vm() == null ? "" : "VM " + Text.vm(event.vm(), event.vmName()) + ": ";
            lines.add("  " + Instant.ofEpochMilli(event.atMs()) + "  " + event.host() + "  " + vm + event.text());
        }
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).toList();
    }
}
