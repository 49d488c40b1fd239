package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Health;
import io.quorumfence.coordinator.view.Hosts;
import io.quorumfence.coordinator.view.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf status}. */
@Command(
        name = "status",
        description = "What is happening, and what to do about it. Exit code 0 healthy, 1 degraded, 2 critical.")
final class StatusCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(
            names = {"-a", "--all"},
            description = "cut no list short, and add the hosts, fence claims and unused permits")
    private boolean all;

    @Override
    public Integer call() {
        Health verdict = all || qf.wantsJson() ? inFull() : inBrief();
        return switch (verdict) {
            case HEALTHY -> Exit.OK;
            case DEGRADED -> Exit.DEGRADED;
            case CRITICAL -> Exit.CRITICAL;
        };
    }

    private Health inBrief() {
        Received<Status> status = Received.get(qf, "/v1/status", Status.class);
        status.print(
                qf,
                lines(
                        status.value().cells().stream().map(cell -> StatusScreen.of(cell, false)),
                        status.value().warnings()));
        return status.value().verdict();
    }

    private Health inFull() {
        Received<Hosts> hosts = Received.get(qf, "/v1/hosts", Hosts.class);
        hosts.print(
                qf,
                lines(
                        hosts.value().cells().stream().map(HostScreens::cell),
                        hosts.value().warnings()));
        return hosts.value().verdict();
    }

    private static List<String> lines(Stream<List<String>> cells, List<String> warnings) {
        List<String> lines = new ArrayList<>();
        cells.forEach(cell -> {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.addAll(cell);
        });
        warnings.forEach(warning -> lines.add("warning: " + warning));
        return lines;
    }
}
