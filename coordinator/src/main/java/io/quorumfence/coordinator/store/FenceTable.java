package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.core.FenceRequest;
import io.quorumfence.coordinator.render.FenceJson;
import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Verdicts on fence requests in the history. An older coordinator on the same file ignores the table. */
final class FenceTable {
    private static final int ROWS_KEPT = 100_000;

    private FenceTable() {}

    static void create(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS fence_verdicts (seq INTEGER PRIMARY KEY, answer TEXT NOT NULL)");
        }
    }

    static void write(Connection db, FenceRequest request, long wallMs) throws SQLException {
        try (PreparedStatement row = db.prepareStatement("INSERT INTO fence_verdicts (answer) VALUES (?)");
                Statement old = db.createStatement()) {
            row.setString(
                    1,
                    FenceJson.of(request)
                            .put("at", Instant.ofEpochMilli(wallMs).toString())
                            .encode());
            row.executeUpdate();
            old.executeUpdate("DELETE FROM fence_verdicts WHERE seq <= last_insert_rowid() - " + ROWS_KEPT);
        }
    }

    static List<JsonObject> latest(Connection db, int limit) throws SQLException {
        try (Statement query = db.createStatement();
                ResultSet row =
                        query.executeQuery("SELECT answer FROM fence_verdicts ORDER BY seq DESC LIMIT " + limit)) {
            List<JsonObject> answers = new ArrayList<>();
            while (row.next()) {
                answers.add(new JsonObject(row.getString("answer")));
            }
            return answers;
        }
    }
}
