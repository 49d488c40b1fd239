package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.gate.VerdictJson;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.Peer.Report;
import io.quorumfence.model.CellId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Stores the reports, which are the events of all coordinators, and how far each source has been copied. */
final class ReportTable {
    static final String NEWEST_FIRST = " ORDER BY at_ms DESC, origin DESC, number DESC, source DESC";

    /** For each source, so that a flood of requests does not displace the incidents. */
    private static final int REPORTS_KEPT = 100_000;

    private static final int PAGE = 500;

    /** How many earlier reports of its topic a new one is compared with. */
    private static final int LOOK_BACK = 100;

    private static final List<String> CREATE = List.of(
            """
            CREATE TABLE IF NOT EXISTS reports (
              seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, origin TEXT NOT NULL, source TEXT NOT NULL,
              number INTEGER NOT NULL, cell TEXT, kind TEXT NOT NULL, host TEXT NOT NULL, vm TEXT, text TEXT NOT NULL,
              evidence TEXT NOT NULL, code TEXT, destination TEXT, topic TEXT, shown INTEGER NOT NULL,
              UNIQUE (at_ms, origin, number, source))
            """,
            "CREATE INDEX IF NOT EXISTS reports_topic ON reports(topic, at_ms) WHERE topic IS NOT NULL",
            "CREATE INDEX IF NOT EXISTS reports_kind ON reports(kind, at_ms) WHERE shown",
            "CREATE INDEX IF NOT EXISTS reports_vm ON reports(vm, at_ms) WHERE shown",
            "CREATE INDEX IF NOT EXISTS reports_source ON reports(source, at_ms)",
            "CREATE TABLE IF NOT EXISTS marks (name TEXT PRIMARY KEY, value TEXT NOT NULL)",
            "INSERT OR IGNORE INTO marks VALUES ('origin', lower(hex(randomblob(6))))");

    private static final String AROUND = """
            SELECT * FROM (SELECT * FROM reports WHERE topic = ?1 AND at_ms < ?2 %s LIMIT %d)
            UNION ALL SELECT * FROM reports WHERE topic = ?1 AND at_ms >= ?2 ORDER BY at_ms, origin, number, source
            """.formatted(NEWEST_FIRST, LOOK_BACK);

    private record Stored(long seq, boolean shown, Report report) {
        String cursor() {
            return seq + "-" + report.atMs() + "-" + report.origin();
        }
    }

    private ReportTable() {}

    static void create(Connection db) throws SQLException {
        // Only earlier releases wrote to this table.
        Sql.change(db, """
                CREATE TABLE IF NOT EXISTS events (
                  seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, cell TEXT NOT NULL,
                  kind TEXT NOT NULL, host TEXT NOT NULL, vm TEXT, text TEXT NOT NULL, evidence TEXT NOT NULL)
                """);
        for (String statement : CREATE) {
            Sql.change(db, statement);
        }
    }

    /** Empty if it was never set. */
    static String mark(Connection db, String name) throws SQLException {
        return String.join("", Sql.select(db, "SELECT value FROM marks WHERE name = ?", row -> row.getString(1), name));
    }

    /** Stores the reports that are new, and notes how far their source has been read. */
    static void add(Connection db, List<Report> reports, String source, String mark) throws SQLException {
        Map<String, Long> changedSinceMs = new HashMap<>();
        try (PreparedStatement insert = db.prepareStatement(
                "INSERT OR IGNORE INTO reports VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 1)")) {
            for (Report one : reports) {
                String topic = Repeats.topic(one).orElse(null);
                Sql.bound(
                        insert,
                        one.atMs(),
                        one.origin(),
                        one.source(),
                        one.number(),
                        one.cell(),
                        one.kind(),
                        one.host(),
                        one.vm(),
                        one.text(),
                        one.evidence(),
                        one.code(),
                        one.destination(),
                        topic);
                if (insert.executeUpdate() > 0 && topic != null) {
                    changedSinceMs.merge(topic, one.atMs(), Math::min);
                }
            }
        }
        for (Map.Entry<String, Long> topic : changedSinceMs.entrySet()) {
            hideRepeats(db, topic.getKey(), topic.getValue());
        }
        Sql.change(db, "INSERT OR REPLACE INTO marks VALUES (?, ?)", source, mark);
    }

    /** Whether the report's coordinator has given the same fact on its topic before. */
    static boolean hasAlike(Connection db, Report report) throws SQLException {
        return !Sql.select(
                        db,
                        "SELECT 1 FROM reports WHERE topic = ? AND origin = ? AND instr(evidence, ?) LIMIT 1",
                        row -> true,
                        Repeats.topic(report).orElse(null),
                        report.origin(),
                        '"' + Repeats.fact(report) + '"')
                .isEmpty();
    }

    private static void hideRepeats(Connection db, String topic, long sinceMs) throws SQLException {
        Repeats repeats = new Repeats();
        for (Stored row : Sql.select(db, AROUND, ReportTable::stored, topic, sinceMs)) {
            boolean isNews = repeats.isNews(row.report());
            if (isNews != row.shown() && row.report().atMs() >= sinceMs) {
                Sql.change(db, "UPDATE reports SET shown = ? WHERE seq = ?", isNews, row.seq());
            }
        }
    }

    /** Begins again if the cursor names no row here, as after the file was replaced or restored from a backup. */
    static Peer.Reports after(Connection db, String cursor) throws SQLException {
        long seq = Sql.select(db, "SELECT * FROM reports WHERE seq = CAST(? AS INTEGER)", ReportTable::stored, cursor)
                .stream()
                .filter(row -> row.cursor().equals(cursor))
                .mapToLong(Stored::seq)
                .findFirst()
                .orElse(0);
        List<Stored> rows = Sql.select(
                db, "SELECT * FROM reports WHERE seq > ? ORDER BY seq LIMIT ?", ReportTable::stored, seq, PAGE);
        return new Peer.Reports(
                rows.stream().map(Stored::report).toList(),
                rows.isEmpty() ? cursor : rows.get(rows.size() - 1).cursor());
    }

    static void forget(Connection db) throws SQLException {
        for (String source : List.of("e", "r", "d", "f")) {
            Sql.change(db, """
                    DELETE FROM reports WHERE source = ?1
                      AND at_ms < (SELECT at_ms FROM reports WHERE source = ?1 ORDER BY at_ms DESC LIMIT 1 OFFSET ?2)
                    """, source, REPORTS_KEPT);
        }
    }

    private static Stored stored(ResultSet row) throws SQLException {
        return new Stored(row.getLong("seq"), row.getBoolean("shown"), report(row));
    }

    static Report report(ResultSet row) throws SQLException {
        return new Report(
                row.getLong("at_ms"),
                row.getString("origin"),
                row.getString("source"),
                row.getLong("number"),
                row.getString("cell"),
                row.getString("kind"),
                row.getString("host"),
                row.getString("vm"),
                row.getString("text"),
                row.getString("evidence"),
                row.getString("code"),
                row.getString("destination"));
    }

    /** The incident's id is stored as the report's code, which coordinators of earlier releases also relay. */
    static void write(Connection db, CellId cell, CellEvent event, long wallMs) throws SQLException {
        Peer.Report report = new Peer.Report(
                Objects.requireNonNullElse(event.atMs(), wallMs),
                mark(db, "origin"),
                "e",
                Sql.select(db, "SELECT ifnull(max(seq), 0) + 1 FROM reports", row -> row.getLong(1))
                        .get(0),
                cell.value(),
                event.kind(),
                event.host().value(),
                Objects.toString(event.vm(), null),
                event.text(),
                VerdictJson.evidence(event.evidence()).encode(),
                event.incident(),
                null);
        // After a restart it sees old facts again.
        if (Repeats.fact(report).isEmpty() || !hasAlike(db, report)) {
            add(db, List.of(report), "own", "");
        }
    }
}
