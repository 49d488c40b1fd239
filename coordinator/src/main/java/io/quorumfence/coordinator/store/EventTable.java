package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.core.Reason;
import io.quorumfence.coordinator.render.VerdictJson;
import io.quorumfence.coordinator.view.VmRef;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The event log's table. An older coordinator on the same file ignores it. */
final class EventTable {
    private static final int EVENTS_KEPT = 50_000;

    /** Limits each source before they are merged, so that no query sorts a whole table. */
    private static final String NEWEST = """
            SELECT * FROM (SELECT * FROM (%s)
              WHERE (?1 IS NULL OR cell = ?1) AND (?2 IS NULL OR host = ?2) AND (?3 IS NULL OR vm = lower(?3))
                AND (?4 IS NULL OR kind = ?4) AND at_ms BETWEEN ?5 AND ?6
              ORDER BY seq DESC LIMIT ?7)
            """;

    private static final String EVENTS = """
            SELECT 'e' || seq AS id, seq, at_ms, cell, kind, host, vm, text, evidence, NULL AS code, NULL AS destination
            FROM events
            """;

    private static final String DECISIONS = """
            SELECT 'd' || seq, seq, at_ms, cell, lower(verdict) AS kind, last_host AS host, vm, text, evidence,
              code, destination
            FROM verdicts JOIN requests ON requests.id = verdicts.request
            """;

    private static final String FENCE_ANSWERS = """
            SELECT 'f' || seq, seq, round(unixepoch(answer ->> 'at', 'subsec') * 1000) AS at_ms,
              answer ->> 'cell' AS cell, lower(answer ->> 'verdict') AS kind, answer ->> 'host' AS host,
              answer ->> 'vm' AS vm, 'Fence request: ' || (answer ->> 'detail'), answer -> 'evidence',
              answer ->> 'reason', NULL
            FROM fence_verdicts
            """;

    private static final String SELECT = Stream.of(EVENTS, DECISIONS, FENCE_ANSWERS)
            .map(NEWEST::formatted)
            .collect(Collectors.joining(" UNION ALL ", "", " ORDER BY at_ms DESC, seq DESC LIMIT ?7"));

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

    static List<JsonObject> latest(Connection db, EventLog.Filter filter, int limit) throws SQLException {
        try (PreparedStatement query = db.prepareStatement(SELECT)) {
            query.setString(1, filter.cell());
            query.setString(2, filter.host());
            query.setString(3, filter.vm());
            query.setString(4, filter.kind());
            query.setLong(5, filter.sinceMs());
            query.setLong(6, filter.untilMs());
            query.setInt(7, limit);
            List<JsonObject> events = new ArrayList<>();
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    events.add(json(row));
                }
            }
            return events;
        }
    }

    private static JsonObject json(ResultSet row) throws SQLException {
        String code = row.getString("code");
        JsonObject json = JsonObject.of("id", row.getString("id"), "atMs", row.getLong("at_ms"));
        for (String column : List.of("cell", "kind", "host", "vm", "text", "code", "destination")) {
            json.put(column, row.getString(column));
        }
        if (row.getString("kind").equals("refuse")) {
            HostId host = new HostId(row.getString("host"));
            HostId destination = new HostId(Objects.requireNonNullElse(row.getString("destination"), host.value()));
            String vm = Objects.requireNonNullElse(row.getString("vm"), "VM");
            Arrays.stream(Reason.values())
                    .filter(reason -> reason.code().equals(code))
                    .forEach(reason -> json.put("wouldChange", reason.nextStep(host, destination, new VmRef(vm, vm))));
        }
        return json.put("evidence", new JsonArray(row.getString("evidence")));
    }
}
