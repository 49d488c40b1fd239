package io.quorumfence.agent.api;

import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;

/** What goes back to an HTTP caller. */
record Answer(int status, String contentType, JsonObject body) {
    static final String JSON = "application/json";

    static Answer ok(JsonObject body) {
        return new Answer(200, JSON, body);
    }

    static Answer of(int status, Record message) {
        return new Answer(status, JSON, new JsonObject(Messages.toMap(message)));
    }
}
