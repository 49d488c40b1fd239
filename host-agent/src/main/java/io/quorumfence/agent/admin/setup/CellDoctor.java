package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.admin.doctor.HostReport;
import io.quorumfence.agent.admin.doctor.SettingsDrift;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the doctor on every host of a cell, and compares their settings. */
public record CellDoctor(CellFile cell, RemoteShell shell) {
    /** One report for each host, and a last one for the cell. */
    public List<HostReport> examine() {
        List<HostReport> reports = new ArrayList<>(examineHosts(cell.hosts()));
        List<Finding> findings = new ArrayList<>(SettingsDrift.between(reports));
        reports.stream()
                .flatMap(CellDoctor::members)
                .distinct()
                .filter(member -> cell.hosts().stream()
                        .noneMatch(host -> host.id().value().equals(member)))
                .forEach(member -> findings.add(Finding.fail(
                        "cell-file",
                        "member " + member + " is not in the cell file, and was not checked",
                        "add it to hosts")));
        List<CellFile.Host> coordinators =
                ClientSetup.withExistingCoordinators(cell, shell).coordinators();
        findings.addAll(CloudStackFindings.of(cell, coordinators, shell));
        findings.addAll(MigrationFindings.of(cell, coordinators, shell));
        reports.add(new HostReport("cell " + cell.cell(), findings, Map.of()));
        return reports;
    }

    List<HostReport> examineHosts(List<CellFile.Host> hosts) {
        return Parallel.map(hosts, this::examineHost);
    }

    private static Stream<String> members(HostReport report) {
        return report.settings().entrySet().stream()
                .filter(entry -> entry.getKey().matches("members\\[\\d+]\\.removed")
                        && entry.getValue().equals("false"))
                .map(entry -> report.settings().get(entry.getKey().replace("removed", "host")));
    }

    private HostReport examineHost(CellFile.Host host) {
        String name = host.id().value();
        try {
            HostReport report = Json.decodeValue(
                    shell.run(host, "QF_DOCTOR_LOCAL=1 qf-agent doctor --json || [ $? -le 2 ]"), HostReport[].class)[0];
            String itsCell = report.settings().get("cell");
            if (itsCell != null
                    && !(report.host().equals(name)
                            && itsCell.equals(cell.cell().value()))) {
                return new HostReport(
                        name,
                        Finding.fail(
                                "cell-file",
                                host.login() + " is host " + report.host() + " of cell " + itsCell,
                                "correct the cell file"));
            }
            return new HostReport(name, report.findings(), report.settings());
        } catch (StartException | DecodeException e) {
            return new HostReport(
                    name,
                    Finding.fail(
                            "login",
                            String.valueOf(e.getMessage()),
                            "check the login, and install this version of quorumfence-agent there"));
        }
    }
}
