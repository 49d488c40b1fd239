package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.CloudStackReport;
import io.quorumfence.coordinator.view.Event;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** {@code qf cloudstack}. */
@Command(
        name = "cloudstack",
        description = "Checks CloudStack, and shows VMs to restart and the latest calls. Exit code 1 for a problem.")
final class CloudStackCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Mixin
    private CellOption cell = new CellOption();

    @Override
    public Integer call() {
        Received<CloudStackReport> page =
                Received.get(qf, "/v1/cloudstack" + Text.inCell(cell.name), CloudStackReport.class);
        if (page.value().cells().isEmpty()) {
            throw new CliFault(
                    Exit.USAGE,
                    "this coordinator runs with no cloudstack section"
                            + (cell.name == null ? "" : " for cell " + cell.name));
        }
        return CellPages.show(qf, page, page.value().cells(), CloudStackCommand::isWell, this::lines);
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
        List<Event> events = Received.get(qf, path, Event.Events.class).value().events();
        lines.add(events.isEmpty() ? "no calls so far" : "latest calls, newest first");
        for (Event event : events) {
            String vm = event.vm() == null ? "" : "VM " + Text.vm(event.vm(), event.vmName()) + ": ";
            lines.add("  " + Instant.ofEpochMilli(event.atMs()) + "  " + event.host() + "  " + vm + event.text());
        }
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).toList();
    }
}
