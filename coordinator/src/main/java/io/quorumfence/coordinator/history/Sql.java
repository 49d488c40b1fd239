package io.quorumfence.coordinator.history;

import io.vertx.core.json.JsonObject;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs one SQL statement with its values, so that the history's tables need not repeat the JDBC code. Blocks. */
final class Sql {
    private Sql() {}

    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    static <T> List<T> select(Connection db, String sql, RowReader<T> reader, @Nullable Object... values)
            throws SQLException {
        try (PreparedStatement query = db.prepareStatement(sql);
                ResultSet row = bound(query, values).executeQuery()) {
            List<T> rows = new ArrayList<>();
            while (row.next()) {
                rows.add(reader.read(row));
            }
            return rows;
        }
    }

    /** Each row as an object whose fields are the columns. The column {@code at} holds Unix milliseconds. */
    static List<JsonObject> objects(Connection db, String sql, @Nullable Object... values) throws SQLException {
        return select(db, sql, Sql::object, values);
    }

    private static JsonObject object(ResultSet row) throws SQLException {
        JsonObject json = new JsonObject();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            json.put(row.getMetaData().getColumnLabel(i), row.getObject(i));
        }
        return json.put("at", Instant.ofEpochMilli(json.getLong("at")).toString());
    }

    static void change(Connection db, String sql, @Nullable Object... values) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            bound(statement, values).execute();
        }
    }

    static PreparedStatement bound(PreparedStatement statement, @Nullable Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }
}
