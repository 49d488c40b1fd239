package io.quorumfence.coordinator.history;

import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The audit log's table. */
final class AuditTable {
    /** Accepted operator calls are kept beyond this, so a busy cloud or a refused caller cannot push them out. */
    static final int CALLS_KEPT = 50_000;

    private AuditTable() {}

    static void create(Connection db) throws SQLException {
        Sql.change(db, """
                CREATE TABLE IF NOT EXISTS calls (
                  seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, caller TEXT NOT NULL,
                  authenticated INTEGER NOT NULL, address TEXT NOT NULL, role TEXT NOT NULL, call TEXT NOT NULL,
                  status INTEGER NOT NULL, why TEXT NOT NULL)
                """);
    }

    static void write(Connection db, History.Call call) throws SQLException {
        String insert = "INSERT INTO calls VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?)";
        long atMs = call.at().toEpochMilli();
        Sql.change(
                db,
                insert,
                atMs,
                call.by(),
                call.authenticated(),
                call.address(),
                call.role(),
                call.call(),
                call.status(),
                call.why());
    }

    static void forget(Connection db) throws SQLException {
        Sql.change(db, """
                DELETE FROM calls WHERE (role <> 'operate' OR status BETWEEN 400 AND 499)
                  AND seq <= (SELECT max(seq) FROM calls) - ?
                """, CALLS_KEPT);
    }

    static List<JsonObject> latest(Connection db, @Nullable String role, int limit) throws SQLException {
        List<JsonObject> calls = Sql.objects(db, """
                SELECT seq, at_ms AS at, caller AS "by", authenticated, address, call, status, why FROM calls
                WHERE role = coalesce(?, role) ORDER BY seq DESC LIMIT ?
                """, role, limit);
        calls.forEach(call -> call.put("authenticated", call.getInteger("authenticated") != 0));
        return calls;
    }
}
