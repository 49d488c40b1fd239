package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.render.VerdictJson;
import io.quorumfence.model.CellId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/** The changes that this coordinator saw. An older coordinator on the same file ignores it. */
final class EventTable {
    private static final int EVENTS_KEPT = 50_000;

    private EventTable() {}

    static void create(Connection db) throws SQLException {
        try (PreparedStatement table = db.prepareStatement("""
                CREATE TABLE IF NOT EXISTS events (
                  seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, cell TEXT NOT NULL,
                  kind TEXT NOT NULL, host TEXT NOT NULL, vm TEXT, text TEXT NOT NULL, evidence TEXT NOT NULL)
                """)) {
            table.execute();
        }
    }

    static void write(Connection db, CellId cell, EventLog.Event event, long wallMs) throws SQLException {
        try (PreparedStatement row = db.prepareStatement("INSERT INTO events VALUES (NULL, ?, ?, ?, ?, ?, ?, ?)")) {
            row.setLong(1, wallMs);
            row.setString(2, cell.value());
            row.setString(3, event.kind());
            row.setString(4, event.host().value());
            row.setString(5, Objects.toString(event.vm(), null));
            row.setString(6, event.text());
            row.setString(7, VerdictJson.evidence(event.evidence()).encode());
            row.executeUpdate();
        }
    }

    static void forget(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate("DELETE FROM events WHERE seq <= (SELECT max(seq) FROM events) - " + EVENTS_KEPT);
        }
    }
}
