package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.doctor.HostDoctor;
import io.quorumfence.agent.admin.doctor.HostReport;
import io.quorumfence.agent.admin.doctor.WatchdogTrial;
import io.quorumfence.agent.admin.setup.CellDoctor;
import io.quorumfence.agent.admin.setup.CellFile;
import io.quorumfence.agent.admin.setup.RemoteShell;
import io.quorumfence.agent.admin.setup.StoredCellFile;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.StartException;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf doctor}, which tells an operator what this host or the cell lacks for a failover, and the remedy. */
@Command(
        name = "doctor",
        description = "Checks the preconditions of this host, or of a whole cell, and prints the remedies.",
        footer = "Exit codes: 0 all is well; 1 warnings; 2 failures.")
public final class DoctorCommand extends Subcommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "CELL-FILE",
            description = "check all its hosts over ssh, and compare them; default: the applied file")
    private @Nullable Path cellFile;

    @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml of this host")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Option(names = "--local", description = "check only this host")
    private boolean local;

    @Option(names = "--json", description = "one JSON document instead of text")
    private boolean json;

    @Option(
            names = "--test-watchdog",
            paramLabel = "HOST",
            description = "RESETS this host, which must be HOST and have no VM, to show that its watchdog works")
    private @Nullable String tested;

    @Override
    public Integer call() {
        return Operation.reported(spec, () -> {
            List<HostReport> reports = reports();
            if (json) {
                out().println(Json.encodePrettily(reports));
            } else {
                for (HostReport report : reports) {
                    out().println(report.host());
                    report.findings().forEach(finding -> out().println(finding.shown()));
                }
            }
            return reports.stream().mapToInt(HostReport::exitCode).max().orElseThrow();
        });
    }

    /** This host's report comes first. It is the only one for a caller without ssh, such as a monitoring job. */
    private List<HostReport> withoutFile() throws IOException, InterruptedException {
        if (!local
                && System.getenv("QF_DOCTOR_LOCAL") == null
                && !spec.commandLine().getParseResult().hasMatchedOption("--config")
                && StoredCellFile.exists()) {
            try {
                String self = AgentConfigFile.read(config).cell().host().value();
                CellFile cell = StoredCellFile.newest(RemoteShell.overSsh(), warning -> {});
                RemoteShell.overSsh().run(cell.host(self), "true");
                return new CellDoctor(cell, RemoteShell.overSsh())
                        .examine().stream()
                                .sorted(Comparator.comparing(
                                        report -> !report.host().equals(self)))
                                .toList();
            } catch (StartException | IllegalArgumentException e) {
                err().println("Only this host is checked: " + e.getMessage());
            }
        }
        return List.of(HostDoctor.examine(config));
    }

    private List<HostReport> reports() throws IOException, InterruptedException {
        if (tested == null) {
            return cellFile == null
                    ? withoutFile()
                    : new CellDoctor(CellFile.read(cellFile), RemoteShell.overSsh()).examine();
        }
        AgentConfig own = AgentConfigFile.read(config);
        if (cellFile != null || !own.cell().host().value().equalsIgnoreCase(tested)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "run --test-watchdog on " + tested + " itself, without a cell file; this is "
                            + own.cell().host());
        }
        return List.of(new HostReport(tested, new WatchdogTrial(own).run(err()::println)));
    }
}
