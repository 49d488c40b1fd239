package io.quorumfence.coordinator.store;

import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Operators' words in the history. */
final class OperatorTable {
    private static final int ROWS_KEPT = 100_000;

    private OperatorTable() {}

    static void create(Connection db) throws SQLException {
        Sql.change(db, """
                CREATE TABLE IF NOT EXISTS operators (
                  seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, what TEXT NOT NULL, cell TEXT NOT NULL,
                  host TEXT NOT NULL, counter INTEGER NOT NULL, said_by TEXT NOT NULL, why TEXT NOT NULL,
                  result TEXT NOT NULL, detail TEXT NOT NULL)
                """);
    }

    static void write(Connection db, OperatorEntry entry, long wallMs) throws SQLException {
        Sql.change(
                db,
                "INSERT INTO operators VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                wallMs,
                entry.what(),
                entry.cell().value(),
                entry.host().value(),
                entry.counter(),
                entry.by(),
                entry.why(),
                entry.result(),
                entry.detail());
        Sql.change(db, "DELETE FROM operators WHERE seq <= last_insert_rowid() - ?", ROWS_KEPT);
    }

    static List<JsonObject> latest(Connection db, int limit) throws SQLException {
        return Sql.objects(db, """
                SELECT at_ms AS at, what, cell, host, counter, said_by AS "by", why, result, detail FROM operators
                ORDER BY seq DESC LIMIT ?
                """, limit);
    }
}
