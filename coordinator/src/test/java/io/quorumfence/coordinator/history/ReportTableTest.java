package io.quorumfence.coordinator.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.gate.VerdictJson;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.Peer.Report;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.status.IncidentSummaries;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A report is written as its second, its coordinator, its kind, and then its VM or who fenced the host. A fact may
 * follow the VM.
 */
class ReportTableTest {
    private static Connection holding(List<Report> reports) throws SQLException {
        Connection db = DriverManager.getConnection("jdbc:sqlite::memory:");
        ReportTable.create(db);
        for (Report report : reports) {
            ReportTable.add(db, List.of(report, report), "peer", "");
        }
        return db;
    }

    private static List<Report> reports(String script) {
        return Stream.of(script.split(", "))
                .map(line -> {
                    String[] words = (line + " ").split(" ", -1);
                    String evidence = words[3].startsWith("h")
                            ? JsonArray.of(JsonObject.of("who", words[3])).encode()
                            : words.length > 5
                                    ? VerdictJson.evidence(fact(words[4])).encode()
                                    : "[]";
                    return new Report(
                            Long.parseLong(words[0]) * 1_000,
                            words[1],
                            "e",
                            1,
                            "lab1",
                            words[2],
                            "h1",
                            words[3].startsWith("v") ? words[3] : null,
                            "text",
                            evidence,
                            null,
                            null);
                })
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seen by all       | 1 a host-down, 2 b host-down, 8 b host-up, 9 a host-up           | 8 1
            a late starter    | 1 a host-down, 2 a fenced, 9000 b host-down                      | 2 1
            a fast clock      | 1 a alert, 2 a alert-cleared, 31 b alert, 32 b alert-cleared     | 2 1
            twice             | 1 a start-failed v, 2 a start-failed v, 3 b start-failed v       | 2 1
            each saw one      | 1 a host-down, 2 a host-up, 100 b host-down, 101 b host-up       | 101 100 2 1
            two VMs           | 1 a vm-moved v1, 2 b vm-moved v2                                 | 2 1
            an unseen return  | 1 a host-up, 2 a host-down, 500 a host-up, 900 a host-up         | 500 2
            two quick stops   | 1 a vm-stopped v x, 3 b vm-stopped v y, 4 a vm-stopped v y       | 3 1
            a restart         | 1 a vm-stopped v x, 2 a vm-up v y, 900 b vm-ended v x            | 2 1
            an old request    | 1 a requested v x, 2 a requested v y, 900 b requested v x        | 2 1
            release 0.5       | 1 a vm-stopped v x, 2 b vm-ended v, 5 b vm-up v, 6 a vm-up v y   | 5 1
            """)
    void showsEachEventOnceInAnyOrderOfArrival(String name, String script, String seconds) throws SQLException {
        for (int seed = 0; seed < 12; seed++) {
            List<Report> reports = reports(script);
            Collections.shuffle(reports, new Random(seed));
            try (Connection db = holding(reports)) {
                assertThat(ShownEvents.latest(db, new History.Filter(null, null, null, null, 0, Long.MAX_VALUE), 50))
                        .as("%s: %s", name, reports)
                        .extracting(row -> Long.toString(row.getLong("atMs") / 1_000))
                        .containsExactly(seconds.split(" "));
            }
        }
    }

    private static List<IncidentSummary> incidents(String script) throws SQLException {
        try (Connection db = holding(reports(script))) {
            return IncidentSummaries.of(ShownEvents.milestones(db, "lab1", 50).stream()
                    .map(row -> ApiReader.read(row, Event.class))
                    .toList());
        }
    }

    @Test
    void slowPollsAndAgentRestartsAreNoIncidents() throws SQLException {
        assertThat(incidents("1 a host-down, 2 a vm-moved v, 3 a host-up, 4 a allow v, 200 a unreachable"))
                .isEmpty();
        assertThat(incidents("1 a host-down, 2 a suspected, 3 a host-up, 9 a vm-moved v"))
                .isEmpty();
    }

    @Test
    void anIncidentHasItsOutcome() throws SQLException {
        assertThat(incidents("0 a host-down, 9 a fenced h2, 10 a vm-down v2, 11 a vm-down v3, 31 a vm-moved v1, "
                        + "99 a host-down h2, 500 a host-up, 600 a vm-up v2, "
                        + "1000 a host-down h1, 1100 a host-up, "
                        + "2000 a host-down, 2001 a suspected, 2010 a host-up, 2011 a allow v2, 2015 a vm-up v2"))
                .extracting(one -> (one.planned() ? "Planned. " : "") + one.outcome())
                .containsExactly(
                        "1 VM was running again after 15 s.",
                        "Planned. No restart of a VM is recorded.",
                        "1 VM was running again after 31 s. 1 VM was down for up to 10 min. 1 VM has not come back.");
    }

    @Test
    void aCursorOfAnotherFileBeginsAgain() throws SQLException {
        try (Connection old = holding(reports("1 a alert"));
                Connection replaced = holding(reports("2 b alert, 3 b alert"))) {
            String cursor = ReportTable.after(old, "").next();
            assertThat(ReportTable.after(old, cursor)).isEqualTo(new Peer.Reports(List.of(), cursor));
            assertThat(ReportTable.after(replaced, cursor).reports()).hasSize(2);
        }
    }

    @Test
    void onlyRecoverysOwnLostRacesAreLeftOut() throws SQLException {
        try (Connection db = holding(List.of())) {
            HistoryTables.create(db);

            for (String id : List.of("qf-recovery:permit-exists", "qf-recovery:storm-guard", "cloud:permit-exists")) {
                Sql.change(db, "INSERT INTO requests VALUES (?, 'lab1', NULL, 'v', 'h1', 'h2', '[]', 1, 1)", id);
                Sql.change(
                        db,
                        "INSERT INTO verdicts VALUES (NULL, ?1, 1, 1, 'REFUSE', ?2, ?1, 1, '[]', NULL, NULL)",
                        id,
                        id.substring(id.indexOf(':') + 1));
            }
            OwnReports.catchUp(db);
            assertThat(ReportTable.after(db, "").reports())
                    .extracting(Report::text)
                    .containsExactly("qf-recovery:storm-guard", "cloud:permit-exists");
        }
    }

    @Test
    void anIncidentKeepsItsIdWhenACoordinatorOfAnEarlierReleaseReportsFirst() throws SQLException {
        List<Report> reports = reports("0 old host-down, 9 old fenced h2, 31 old vm-moved v1");
        reports("1 new host-down, 2 new failed, 10 new fenced h2, 11 new vm-ended v1, 32 new vm-moved v1")
                .forEach(one -> reports.add(new Report(
                        one.atMs(),
                        "new",
                        "e",
                        1,
                        "lab1",
                        one.kind(),
                        "h1",
                        one.vm(),
                        one.text(),
                        one.evidence(),
                        "h1-7",
                        null)));

        try (Connection db = holding(reports)) {
            List<Event> shown = ShownEvents.milestones(db, "lab1", 50).stream()
                    .map(row -> ApiReader.read(row, Event.class))
                    .toList();
            assertThat(shown)
                    .extracting(Event::kind)
                    .containsExactly("vm-moved", "vm-ended", "fenced", "failed", "host-down");
            assertThat(IncidentSummaries.of(shown))
                    .extracting(one -> one.id() + ": " + one.outcome())
                    .containsExactly("h1-7: 1 VM was running again after 31 s.");
        }
    }

    private static List<Evidence> fact(String name) {
        return List.of(Evidence.of(Evidence.CATALOG, new HostId("h1"), name));
    }

    @Test
    void aCoordinatorReportsAFactOnceSoThatOlderOnesShowItOnce() throws SQLException {
        try (Connection db = holding(List.of())) {
            for (String name : List.of("x", "y", "x")) {
                ReportTable.write(
                        db,
                        new CellId("lab1"),
                        new CellEvent("vm-stopped", new HostId("h1"), new VmId(new UUID(0, 1)), name, fact(name)),
                        1);
            }
            assertThat(ReportTable.after(db, "").reports())
                    .extracting(Report::text)
                    .containsExactly("x", "y");
        }
    }
}
