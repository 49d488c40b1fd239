package io.quorumfence.coordinator.store;

import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The audit log's table. An older coordinator on the same file ignores it. */
final class AuditTable {
    /** Accepted operator calls are kept beyond this, so a busy cloud or a refused caller cannot push them out. */
    static final int CALLS_KEPT = 50_000;

    private AuditTable() {}

    static void create(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.execute("""
                    CREATE TABLE IF NOT EXISTS calls (
                      seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, caller TEXT NOT NULL,
                      authenticated INTEGER NOT NULL, address TEXT NOT NULL, role TEXT NOT NULL, call TEXT NOT NULL,
                      status INTEGER NOT NULL, why TEXT NOT NULL)
                    """);
        }
    }

    static void write(Connection db, AuditLog.Call call) throws SQLException {
        try (PreparedStatement row = db.prepareStatement("INSERT INTO calls VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?)")) {
            row.setLong(1, call.at().toEpochMilli());
            row.setString(2, call.by());
            row.setBoolean(3, call.authenticated());
            row.setString(4, call.address());
            row.setString(5, call.role());
            row.setString(6, call.call());
            row.setInt(7, call.status());
            row.setString(8, call.why());
            row.executeUpdate();
        }
    }

    static void forget(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate("DELETE FROM calls WHERE (role <> 'operate' OR status BETWEEN 400 AND 499)"
                    + " AND seq <= (SELECT max(seq) FROM calls) - " + CALLS_KEPT);
        }
    }

    static List<JsonObject> latest(Connection db, @Nullable String role, int limit) throws SQLException {
        List<JsonObject> calls = new ArrayList<>();
        try (PreparedStatement query =
                db.prepareStatement("SELECT * FROM calls WHERE role = coalesce(?, role) ORDER BY seq DESC LIMIT ?")) {
            query.setString(1, role);
            query.setInt(2, limit);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    calls.add(JsonObject.of("seq", row.getLong("seq"))
                            .put(
                                    "at",
                                    Instant.ofEpochMilli(row.getLong("at_ms")).toString())
                            .put("by", row.getString("caller"))
                            .put("authenticated", row.getBoolean("authenticated"))
                            .put("address", row.getString("address"))
                            .put("call", row.getString("call"))
                            .put("status", row.getInt("status"))
                            .put("why", row.getString("why")));
                }
            }
        }
        return calls;
    }
}
