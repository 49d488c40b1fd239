package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.recovery.GuestCpu;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The network on which a cell migrates, and what the doctor says about its migrations. */
class MigrationNetworkTest {
    private static final String FILE = """
            cell: c1
            storages: [/dev/q]
            hosts:
              - {host: h1, addresses: {management: 127.0.0.1, storage: 127.0.0.4}}
              - {host: h2, addresses: {management: 127.0.0.2, storage: 127.0.0.5}}
            recovery: {mode: restart}
            """;
    private static final CellFile CELL = FakeCell.parse("cell.yaml", FILE);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "1000 25000, 1000 10000, storage (10 Gbit/s)",
        "1000 25000, 1000 1000, ''",
        "1000 25000, 1000 0, ''",
        "0 25000, 1000 25000, ''",
        "100 2500, off, storage (2.5 Gbit/s)"
    })
    void aNetworkIsFasterIfEveryHostThatAnswersSaysSo(String first, String second, String faster) {
        NetworkSpeeds speeds = NetworkSpeeds.of(CELL, (host, script) -> {
            String answer = host.equals(CELL.host("h1")) ? first : second;
            if (answer.equals("off")) {
                throw StartException.unavailable("no route");
            }
            return answer.replace(' ', '\n');
        });
        assertThat(speeds.fasterThan("management").map(speeds::shown).orElse(""))
                .isEqualTo(faster);
    }

    private static String plane(FakeCell cell) throws IOException {
        return cell.settings("h1", "coordinator.yaml").list("cells").get(0).text("recovery.migrationPlane");
    }

    @Test
    void aNewCellChoosesItsFastestNetworkAndKeepsItUntilItsFileNamesAnother() throws IOException {
        FakeCell cell = new FakeCell(directory, FILE, "1000 25000");
        assertThat(cell.said).anyMatch(line -> line.contains("migrate on the network storage (25 Gbit/s)"));
        assertThat(plane(cell)).isEqualTo("storage");
        cell.linkSpeeds = "100000 25000";
        cell.apply(FILE, FakeCell.PLAIN, false);
        assertThat(plane(cell)).isEqualTo("storage");
        cell.apply(FILE.replace("restart}", "restart, migrationPlane: management}"), FakeCell.PLAIN, false);
        assertThat(plane(cell)).isEqualTo("management");
    }

    private static List<String> doctor(String recovery, String survey, String plans) {
        String coordinator = "cells: [{cell: c1, recovery: {mode: restart, migrationTransport: tls" + recovery + "}}]";
        Map<String, String> answers = Map.of(
                "base64",
                Base64.getEncoder().encodeToString(coordinator.getBytes(StandardCharsets.UTF_8)),
                "link-speeds",
                "1000\n25000\n",
                "qf-migration survey",
                "migration-host h1\nmigration listening\n" + survey,
                "qf plan",
                plans);
        List<String> said = new ArrayList<>();
        RemoteShell shell = (host, script) -> answers.entrySet().stream()
                .filter(answer -> script.contains(answer.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
        for (Finding finding : MigrationFindings.of(CELL, CELL.coordinators(), shell)) {
            if (finding.level() != Finding.Level.OK) {
                said.add(finding.level() + " " + finding.text() + ": " + finding.remedy());
            }
        }
        return said;
    }

    @Test
    void theDoctorNamesAFasterNetwork() {
        assertThat(doctor("", "migration-access x", ""))
                .singleElement()
                .asString()
                .contains("management (1 Gbit/s), but storage (25 Gbit/s) is faster", "migrationPlane: storage");
        assertThat(doctor(", migrationPlane: storage", "migration-access x", ""))
                .isEmpty();
    }

    @Test
    void theDoctorWarnsOfATlsPortThatIsOpenToGuests() {
        assertThat(doctor(", migrationPlane: storage", "", ""))
                .hasSize(2)
                .allMatch(line -> line.matches("WARN libvirt's TLS port on h. is open .*: run qf cell apply"));
    }

    @Test
    void theDoctorNamesEachVmThatItsCpuKeepsOnItsHost() {
        String plans = """
                {"vms": [{"name": "db", "host": "h1", "detail": "h2 %s"}, {"name": "web", "detail": "no memory"}]}
                {"vms": []}
                """.formatted(GuestCpu.lacking(List.of("avx512f")));
        assertThat(doctor(", migrationPlane: storage", "migration-access x", plans))
                .containsExactly(
                        "WARN db cannot migrate from h1: h2 lacks the guest's CPU feature avx512f: " + GuestCpu.REMEDY);
    }
}
