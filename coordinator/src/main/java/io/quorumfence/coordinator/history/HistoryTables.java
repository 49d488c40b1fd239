package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.VerdictJson;
import io.quorumfence.coordinator.gate.VerdictViews;
import io.quorumfence.coordinator.gate.core.FenceRequest;
import io.quorumfence.coordinator.gate.core.GateEvent;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.gate.core.Verdict.Allow;
import io.quorumfence.coordinator.gate.core.Verdict.Cancelled;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables behind {@code qf decisions}: start requests with their verdicts, verdicts on fence requests, and
 * operators' orders. Blocks; used by one thread at a time.
 */
final class HistoryTables {
    static final int LAYOUT = 1;
    /** Verdicts that count and are kept: who is refused may ask for ever, and a start must not read all of that. */
    static final int VERDICTS_KEPT = 50_000;
    /** Old verdicts that go at a time, so that nobody waits long for the file. */
    private static final int SLICE = 2_000;

    private static final String CREATE_REQUESTS = """
            CREATE TABLE IF NOT EXISTS requests (
              id TEXT PRIMARY KEY, cell TEXT, named_cell TEXT, vm TEXT NOT NULL, last_host TEXT NOT NULL,
              destination TEXT NOT NULL, siblings TEXT NOT NULL, rounds INTEGER NOT NULL, asked_ms INTEGER NOT NULL)
            """;

    private static final String CREATE_VERDICTS = """
            CREATE TABLE IF NOT EXISTS verdicts (
              seq INTEGER PRIMARY KEY AUTOINCREMENT, request TEXT NOT NULL REFERENCES requests(id),
              round INTEGER NOT NULL, at_ms INTEGER NOT NULL, verdict TEXT NOT NULL, code TEXT NOT NULL,
              text TEXT NOT NULL, took_ms INTEGER NOT NULL, evidence TEXT NOT NULL, permit TEXT, ttl_ms INTEGER)
            """;

    /** A refused id that is asked again after a restart may come with another question: the newest one is answered. */
    private static final String UPSERT = """
            INSERT INTO requests (id, cell, named_cell, vm, last_host, destination, siblings, rounds, asked_ms)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET
              cell = excluded.cell, named_cell = excluded.named_cell, vm = excluded.vm,
              last_host = excluded.last_host, destination = excluded.destination, siblings = excluded.siblings,
              rounds = excluded.rounds
            """;

    private static final String INSERT = """
            INSERT INTO verdicts (request, round, at_ms, verdict, code, text, took_ms, evidence, permit, ttl_ms)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            """;

    private static final String LATEST = """
            SELECT v.seq, v.at_ms AS at, v.request AS id, v.round, r.cell, r.vm, r.last_host AS lastHost, r.destination,
              r.siblings, v.verdict, v.code AS reason, v.text AS detail, v.took_ms AS tookMs, v.evidence, v.permit
            FROM verdicts v JOIN requests r ON r.id = v.request ORDER BY v.seq DESC LIMIT ?
            """;

    private static final String FINAL_VERDICTS = """
            SELECT v.*, r.cell, r.named_cell, r.vm, r.last_host, r.destination, r.siblings FROM verdicts v
            JOIN requests r ON r.id = v.request
            WHERE v.verdict IN ('ALLOW', 'CANCELLED') AND v.seq > (SELECT max(seq) FROM verdicts) - ?
              AND v.seq = (SELECT max(seq) FROM verdicts WHERE request = v.request)
            ORDER BY v.seq DESC LIMIT ?
            """;

    /** The next slice of old verdicts: its last verdict, and the newest request that it refers to. */
    private static final String OLD = """
            SELECT max(v.seq), max(r.rowid) FROM verdicts v LEFT JOIN requests r ON r.id = v.request
            WHERE v.seq <= min((SELECT max(seq) FROM verdicts) - ?, (SELECT min(seq) FROM verdicts) + ? - 1)
            """;

    /** One that is still open comes back with its verdict. */
    private static final String FORGET_REQUESTS =
            "DELETE FROM requests WHERE rowid <= ? AND NOT EXISTS (SELECT 1 FROM verdicts WHERE request = requests.id)";

    private static final int ROWS_KEPT = 100_000;

    private HistoryTables() {}

    static void create(Connection db) throws SQLException {
        for (String pragma : List.of("journal_mode=WAL", "synchronous=FULL", "foreign_keys=ON")) {
            Sql.change(db, "PRAGMA " + pragma);
        }
        Sql.change(db, CREATE_REQUESTS);
        Sql.change(db, CREATE_VERDICTS);
        Sql.change(db, "CREATE INDEX IF NOT EXISTS verdicts_request ON verdicts(request, seq)");
        Sql.change(db, """
                CREATE TABLE IF NOT EXISTS operators (
                  seq INTEGER PRIMARY KEY AUTOINCREMENT, at_ms INTEGER NOT NULL, what TEXT NOT NULL, cell TEXT NOT NULL,
                  host TEXT NOT NULL, counter INTEGER NOT NULL, said_by TEXT NOT NULL, why TEXT NOT NULL,
                  result TEXT NOT NULL, detail TEXT NOT NULL)
                """);
        Sql.change(db, "CREATE TABLE IF NOT EXISTS fence_verdicts (seq INTEGER PRIMARY KEY, answer TEXT NOT NULL)");
        Sql.change(db, "PRAGMA user_version=" + LAYOUT);
    }

    static int layout(Connection db) throws SQLException {
        return Sql.select(db, "PRAGMA user_version", row -> row.getInt(1)).get(0);
    }

    static void write(Connection db, GateEvent event, long wallMs) throws SQLException {
        upsert(db, event.request(), wallMs);
        if (event instanceof GateEvent.Judged judged) {
            insert(db, judged, wallMs);
        }
    }

    /** Deletes some of what is too old to count. */
    static void forget(Connection db) throws SQLException {
        // Without old verdicts both are NULL, which is read as 0 and deletes nothing.
        List<Long> last = Sql.select(db, OLD, row -> List.of(row.getLong(1), row.getLong(2)), VERDICTS_KEPT, SLICE)
                .get(0);
        Sql.change(db, "DELETE FROM verdicts WHERE seq <= ?", last.get(0));
        Sql.change(db, FORGET_REQUESTS, last.get(1));
    }

    private static void upsert(Connection db, StartRequest request, long wallMs) throws SQLException {
        StartQuestion question = request.question();
        Sql.change(
                db,
                UPSERT,
                request.id(),
                text(request.cell()),
                text(question.cell()),
                question.vm().toString(),
                question.lastHost().value(),
                question.destination().value(),
                VerdictJson.hosts(question.siblings()).encode(),
                request.round(),
                wallMs);
    }

    private static void insert(Connection db, GateEvent.Judged judged, long wallMs) throws SQLException {
        Verdict verdict = judged.verdict();
        Sql.change(
                db,
                INSERT,
                judged.request().id(),
                judged.request().round(),
                wallMs,
                verdict.word(),
                verdict.code(),
                verdict.text(),
                judged.tookNs() / 1_000_000,
                VerdictJson.evidence(verdict.evidence()).encode(),
                verdict instanceof Allow allow
                        ? VerdictJson.permit(allow.permit()).encode()
                        : null,
                verdict instanceof Allow allow ? allow.ttlMs() : null);
    }

    private static @Nullable String text(@Nullable CellId cell) {
        return cell == null ? null : cell.value();
    }

    static List<JsonObject> latest(Connection db, int limit) throws SQLException {
        List<JsonObject> rows = Sql.objects(db, LATEST, limit);
        for (JsonObject row : rows) {
            Stream.of("siblings", "evidence").forEach(list -> row.put(list, new JsonArray(row.getString(list))));
            if (row.remove("permit") instanceof String permit) {
                row.put("permit", new JsonObject(permit));
            }
        }
        return rows;
    }

    /** Requests whose newest verdict is final, newest first. */
    static List<Remembered> finalVerdicts(Connection db, int limit) throws SQLException {
        return Sql.select(db, FINAL_VERDICTS, HistoryTables::remembered, VERDICTS_KEPT, limit);
    }

    private static Remembered remembered(ResultSet row) throws SQLException {
        StartQuestion question = new StartQuestion(
                VmId.of(row.getString("vm")),
                new HostId(row.getString("last_host")),
                new HostId(row.getString("destination")),
                VerdictJson.hosts(new JsonArray(row.getString("siblings"))),
                cell(row.getString("named_cell")));
        String permit = row.getString("permit");
        Verdict verdict = permit == null
                ? new Cancelled(row.getString("text"))
                : new Allow(
                        VerdictJson.permit(new JsonObject(permit)),
                        row.getLong("ttl_ms"),
                        VerdictJson.evidence(new JsonArray(row.getString("evidence"))));
        return new Remembered(
                row.getString("request"),
                question,
                cell(row.getString("cell")),
                row.getInt("round"),
                verdict,
                row.getLong("took_ms"),
                row.getLong("at_ms"));
    }

    private static @Nullable CellId cell(@Nullable String text) {
        return text == null ? null : new CellId(text);
    }

    static void write(Connection db, FenceRequest request, long wallMs) throws SQLException {
        JsonObject answer = ApiJson.object(VerdictViews.fence(request))
                .put("at", Instant.ofEpochMilli(wallMs).toString());
        Sql.change(db, "INSERT INTO fence_verdicts (answer) VALUES (?)", answer.encode());
        Sql.change(db, "DELETE FROM fence_verdicts WHERE seq <= last_insert_rowid() - ?", ROWS_KEPT);
    }

    static List<JsonObject> fenceVerdicts(Connection db, int limit) throws SQLException {
        String query = "SELECT answer FROM fence_verdicts ORDER BY seq DESC LIMIT ?";
        return Sql.select(db, query, row -> new JsonObject(row.getString(1)), limit);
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

    static List<JsonObject> operators(Connection db, int limit) throws SQLException {
        return Sql.objects(db, """
                SELECT at_ms AS at, what, cell, host, counter, said_by AS "by", why, result, detail FROM operators
                ORDER BY seq DESC LIMIT ?
                """, limit);
    }
}
