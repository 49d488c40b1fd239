package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.render.VerdictJson;
import io.quorumfence.coordinator.view.Peer;
import io.quorumfence.model.CellId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/** The changes that this coordinator saw. Only earlier releases wrote them to the table {@code events}. */
final class EventTable {

    private EventTable() {}

    static void create(Connection db) throws SQLException {
        Sql.change(db, """
                CREATE TABLE IF NOT EXISTS events (
                  seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, cell TEXT NOT NULL,
                  kind TEXT NOT NULL, host TEXT NOT NULL, vm TEXT, text TEXT NOT NULL, evidence TEXT NOT NULL)
                """);
    }

    /** The incident's id is stored as the report's code, which coordinators of earlier releases also relay. */
    static void write(Connection db, CellId cell, EventLog.Event event, long wallMs) throws SQLException {
        Peer.Report report = new Peer.Report(
                Objects.requireNonNullElse(event.atMs(), wallMs),
                ReportTable.mark(db, "origin"),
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
        if (Repeats.fact(report).isEmpty() || !ReportTable.hasAlike(db, report)) {
            ReportTable.add(db, List.of(report), "own", "");
        }
    }
}
