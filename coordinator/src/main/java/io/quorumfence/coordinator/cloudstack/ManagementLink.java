package io.quorumfence.coordinator.cloudstack;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/** The way to a management server. No method blocks. */
public interface ManagementLink {
    /**
     * Sends one request and gives the whole JSON answer, also that of a refusal. Fails within a bounded time if there
     * is none; the server may have carried out the request all the same. Does not retry.
     */
    Future<JsonObject> send(String command, Map<String, String> parameters);

    /** Succeeds after this many milliseconds. */
    Future<?> pause(long ms);
}
