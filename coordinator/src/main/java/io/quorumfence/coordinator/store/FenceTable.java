package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.core.FenceRequest;
import io.quorumfence.coordinator.render.FenceJson;
import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/** Verdicts on fence requests in the history. */
final class FenceTable {
    private static final int ROWS_KEPT = 100_000;

    private FenceTable() {}

    static void create(Connection db) throws SQLException {
        Sql.change(db, "CREATE TABLE IF NOT EXISTS fence_verdicts (seq INTEGER PRIMARY KEY, answer TEXT NOT NULL)");
    }

    static void write(Connection db, FenceRequest request, long wallMs) throws SQLException {
        JsonObject answer =
                FenceJson.of(request).put("at", Instant.ofEpochMilli(wallMs).toString());
        Sql.change(db, "INSERT INTO fence_verdicts (answer) VALUES (?)", answer.encode());
        Sql.change(db, "DELETE FROM fence_verdicts WHERE seq <= last_insert_rowid() - ?", ROWS_KEPT);
    }

    static List<JsonObject> latest(Connection db, int limit) throws SQLException {
        String query = "SELECT answer FROM fence_verdicts ORDER BY seq DESC LIMIT ?";
        return Sql.select(db, query, row -> new JsonObject(row.getString(1)), limit);
    }
}
