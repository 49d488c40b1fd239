package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.util.List;

/** An answer of the coordinator: as a record for the command, and as it came for {@code -o json}. */
record Received<T extends Record>(T value, JsonObject json) {

    static <T extends Record> Received<T> of(JsonObject json, Class<T> type) {
        try {
            return new Received<>(ApiReader.read(json, type), json);
        } catch (IllegalArgumentException e) {
            throw new CliFault(
                    Exit.SOFTWARE, "the coordinator's answer cannot be read; use the qf of the coordinator's release");
        }
    }

    void print(Qf qf, List<String> lines) {
        // It holds only JSON's own values, so Jackson's binding need not be loaded.
        Text.print(qf, () -> new JacksonCodec().toString(json, true), lines);
    }
}
