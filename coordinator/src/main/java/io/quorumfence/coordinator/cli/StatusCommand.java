package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf status}. */
@Command(
        name = "status",
        description = "What is happening, and what to do about it. Exit code 0 healthy, 1 degraded, 2 critical.")
final class StatusCommand extends Subcommand {
    @Option(
            names = {"-a", "--all"},
            description = "cut no list short, and add the hosts, fence claims and unused permits")
    private boolean all;

    @Override
    int run() {
        Health verdict = all || qf.wantsJson() ? inFull() : inHandover();
        return switch (verdict) {
            case HEALTHY -> Exit.OK;
            case DEGRADED -> Exit.DEGRADED;
            case CRITICAL -> Exit.CRITICAL;
        };
    }

    private Health inHandover() {
        Received<Status> status = qf.get("/v1/status", Status.class);
        status.print(
                qf,
                lines(
                        status.value().cells().stream().map(cell -> StatusScreen.of(cell, false)),
                        status.value().warnings()));
        return status.value().verdict();
    }

    private Health inFull() {
        Received<Hosts> hosts = qf.get("/v1/hosts", Hosts.class);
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
