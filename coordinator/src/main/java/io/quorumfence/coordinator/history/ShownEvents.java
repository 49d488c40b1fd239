package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Reads the events: the reports of all coordinators without their repeats, newest first. */
final class ShownEvents {
    private ShownEvents() {}

    static List<JsonObject> latest(Connection db, History.Filter filter, int limit) throws SQLException {
        // A condition with OR would not use its index.
        String query = "SELECT * FROM reports WHERE shown AND (?1 IS NULL OR cell = ?1) AND (?2 IS NULL OR host = ?2)"
                + (filter.vm() == null ? "" : " AND vm = lower(?3)")
                + (filter.kind() == null ? "" : " AND kind = ?4")
                + " AND at_ms BETWEEN ?5 AND ?6" + ReportTable.NEWEST_FIRST + " LIMIT ?7";
        return Sql.select(
                db,
                query,
                ShownEvents::json,
                filter.cell(),
                filter.host(),
                filter.vm(),
                filter.kind(),
                filter.sinceMs(),
                filter.untilMs(),
                limit);
    }

    /** Of the permits, only those for a VM whose host went down in the hour before: a cloud gets one for each start. */
    static List<JsonObject> milestones(Connection db, String cell, int limit) throws SQLException {
        return Sql.select(db, """
                SELECT at_ms, origin, source, number, cell, kind, host, vm, '' AS text, code, destination,
                  iif(vm IS NULL, evidence, '[]') AS evidence
                FROM reports AS one INDEXED BY reports_kind WHERE shown AND cell = ?1
                  AND kind IN ('host-down', 'failed', 'planned', 'suspected', 'claim', 'fenced', 'host-up', 'allow',
                    'vm-ended', 'vm-down', 'vm-moved', 'vm-up')
                  AND (kind != 'allow' OR source != 'f' AND EXISTS (
                    SELECT 1 FROM reports WHERE shown AND kind = 'host-down' AND host = one.host
                      AND at_ms BETWEEN one.at_ms - 3600000 AND one.at_ms))
                """ + ReportTable.NEWEST_FIRST + " LIMIT ?2", ShownEvents::json, cell, limit);
    }

    private static JsonObject json(ResultSet row) throws SQLException {
        String code = row.getString("code");
        JsonObject json = JsonObject.of(
                "id",
                row.getString("source") + row.getLong("number") + "-" + row.getString("origin"),
                "atMs",
                row.getLong("at_ms"));
        for (String column : List.of("cell", "kind", "host", "vm", "text", "destination")) {
            json.put(column, row.getString(column));
        }
        json.put(row.getString("source").equals("e") ? "incident" : "code", code);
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
