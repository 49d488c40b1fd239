package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.host.StartException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What the cell's report takes over from a coordinator. */
class CellDoctorTest {
    private static final CellFile CELL = FakeCell.parse("cell.yaml", """
            cell: c1
            hosts: [{host: h1, address: 127.0.0.1}, {host: h2, address: 127.0.0.2}]
            coordinators: [h1, h2]
            storages: [/srv/q]
            """);

    private static List<Finding> cloudStackFindings(Supplier<String> coordinator) {
        RemoteShell shell = (host, script) -> script.contains("qf cloudstack")
                ? coordinator.get()
                : "[{\"host\": \"" + host.id() + "\", \"findings\": [], \"settings\": {}}]";
        return new CellDoctor(CELL, shell)
                .examine().stream()
                        .flatMap(report -> report.findings().stream())
                        .filter(finding -> finding.check().startsWith("cloudstack"))
                        .toList();
    }

    @Test
    void showsEachCloudStackCheckOfThisCellOnce() {
        String page = """
                {"cells": [
                  {"cell": "c0", "findings": [{"level": "OK", "check": "cloudstack-api", "text": "a", "remedy": ""}]},
                  {"cell": "c1", "findings": [{"level": "FAIL", "check": "cloudstack-api", "text": "b", "remedy": "c"}]}
                ]}
                """;
        assertThat(cloudStackFindings(() -> page)).containsExactly(Finding.fail("cloudstack-api", "h1 and h2: b", "c"));
    }

    @Test
    void saysNothingWhereCloudStackIsNotConfigured() {
        assertThat(cloudStackFindings(() -> "")).isEmpty();
    }

    @Test
    void warnsIfTheCoordinatorDoesNotAnswer() {
        assertThat(cloudStackFindings(() -> {
                    throw StartException.unavailable("h2: nobody answers");
                }))
                .extracting(Finding::level)
                .containsExactly(Finding.Level.WARN, Finding.Level.WARN);
    }
}
