package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.render.ApiReader;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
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

    static <T extends Record> Received<T> get(Qf qf, String path, Class<T> type) {
        return of(qf.client().get(path), type);
    }

    /**
     * Asks for a change that the coordinator confirms with status 200.
     *
     * @param refused begins the line about a refusal
     */
    static <T extends Record> Received<T> change(Qf qf, String path, JsonObject body, Class<T> type, String refused) {
        CoordinatorClient.Answer answer = qf.client().post(path, body, Duration.ZERO);
        if (answer.status() != 200) {
            throw fault(answer, refused);
        }
        return of(answer.body(), type);
    }

    static <T extends Record> Received<T> change(Qf qf, String path, Record body, Class<T> type, String refused) {
        return change(qf, path, ApiJson.object(body), type, refused);
    }

    /** The answer to a command that may still be under way. */
    static <T extends Record> Received<T> accepted(CoordinatorClient.Answer answer, Class<T> type, String refused) {
        if (answer.status() != 200 && answer.status() != 202) {
            throw fault(answer, refused);
        }
        return of(answer.body(), type);
    }

    /** Status 409 is a refusal, which has an exit code of its own. */
    static CliFault fault(CoordinatorClient.Answer answer, String refused) {
        return answer.status() == 409
                ? new CliFault(
                        Exit.REFUSED, Text.printable(refused + answer.text("code") + ": " + answer.text("detail")))
                : CoordinatorClient.fault(answer);
    }

    void print(Qf qf, List<String> lines) {
        Text.print(qf, json, lines);
    }
}
