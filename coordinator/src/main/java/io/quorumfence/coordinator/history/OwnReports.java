package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.gate.core.RecoveryRaces;
import io.quorumfence.coordinator.protocol.Peer.Report;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Turns this coordinator's events and verdicts, also those that an earlier release wrote, into reports: the one form in
 * which coordinators copy each other's history and operators read it.
 */
final class OwnReports {
    private static final int SLICE = 1_000;

    private static final Map<String, String> TABLES =
            Map.of("events", """
            SELECT 'e' AS source, *, NULL AS code, NULL AS destination FROM events
            """, "verdicts", """
            SELECT iif(request GLOB '%s*', 'r', 'd') AS source, seq, at_ms, cell, lower(verdict) AS kind,
              last_host AS host, vm, text, evidence, code, destination
            FROM verdicts JOIN requests ON requests.id = verdicts.request
            """.formatted(RecoveryCalls.REQUEST_PREFIX), "fence_verdicts", """
            SELECT 'f' AS source, seq, round(unixepoch(answer ->> 'at', 'subsec') * 1000) AS at_ms,
              answer ->> 'cell' AS cell, lower(answer ->> 'verdict') AS kind, answer ->> 'host' AS host,
              answer ->> 'vm' AS vm, 'Fence request: ' || ifnull(answer ->> 'detail', '') AS text,
              ifnull(answer -> 'evidence', '[]') AS evidence, answer ->> 'reason' AS code, NULL AS destination
            FROM fence_verdicts
            """);

    private static final String UNREPORTED = """
            SELECT *, seq AS number, (SELECT value FROM marks WHERE name = 'origin') AS origin FROM (%s)
            WHERE seq > ifnull((SELECT CAST(value AS INTEGER) FROM marks WHERE name = ?), 0) ORDER BY seq LIMIT ?
            """;

    private OwnReports() {}

    /** Takes a slice of each table, so that nobody waits long for the file. Returns whether rows may be left. */
    static boolean catchUp(Connection db) throws SQLException {
        boolean isBehind = false;
        for (Map.Entry<String, String> table : TABLES.entrySet()) {
            List<Report> rows =
                    Sql.select(db, UNREPORTED.formatted(table.getValue()), ReportTable::report, table.getKey(), SLICE);
            if (!rows.isEmpty()) {
                ReportTable.add(
                        db,
                        rows.stream().filter(row -> !isRace(row)).toList(),
                        table.getKey(),
                        Long.toString(rows.get(rows.size() - 1).number()));
            }
            isBehind |= rows.size() == SLICE;
        }
        return isBehind;
    }

    /** All coordinators ask for each restart. Those that lose are refused, or withdraw their request. */
    private static boolean isRace(Report report) {
        return report.source().equals("r")
                && (report.kind().equals("cancelled") || RecoveryRaces.isLost(String.valueOf(report.code())));
    }
}
