package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.admin.setup.CellFile;
import io.quorumfence.agent.admin.setup.RemoteShell;
import io.quorumfence.agent.admin.setup.ReportArchive;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf report}, which gathers the hosts' configuration, status and logs into one archive for a bug report. */
@Command(
        name = "report",
        description = "Gathers versions, configuration, status, history and logs of all hosts for a bug report.",
        footer = "Exit codes: 0 the archive is complete; 1 it lacks the parts that are listed.")
public final class ReportCommand extends Subcommand {
    @Parameters(arity = "0..1", paramLabel = "CELL-FILE", description = "names the hosts; default: the applied file")
    private @Nullable Path cellFile;

    @Option(names = "--file", paramLabel = "FILE", description = "the new archive; default: qf-report-TIME.zip")
    private Path file = Path.of("qf-report-" + Instant.now().toString().replaceAll("[-:]|\\.\\d+", "") + ".zip");

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "limit for the whole report; default 300")
    private int seconds = 300;

    /** What a report runs on each host. */
    @Option(names = "--agent-status", hidden = true)
    private boolean agentStatus;

    @Override
    public Integer call() {
        if (seconds < 1) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--timeout must be at least 1");
        }
        return Operation.reported(spec, agentStatus ? this::printAgentStatus : this::gather);
    }

    private int gather() throws IOException {
        ReportArchive archive = new ReportArchive(RemoteShell::overSsh, Duration.ofSeconds(seconds));
        List<String> missing = cellFile == null ? archive.write(file) : archive.write(file, CellFile.read(cellFile));
        missing.forEach(line -> out().println("missing " + line));
        out().println("Wrote " + file + ". It names your hosts, addresses and VMs, so read it before you share it.");
        return missing.isEmpty() ? 0 : 1;
    }

    private int printAgentStatus() throws IOException {
        try (AgentPages pages =
                AgentPages.ignoringExpiry(AgentConfigFile.read(Path.of("/etc/quorumfence/agent.yaml")))) {
            out().println(pages.status()
                    .orElseThrow(() -> StartException.unavailable("the agent does not answer"))
                    .encodePrettily());
            return 0;
        }
    }
}
