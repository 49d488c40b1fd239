package io.quorumfence.coordinator.cloudstack;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** The way to a management server. No method blocks. */
public interface ManagementLink {
    /**
     * Sends one request and gives the whole JSON answer, also that of a refusal. Fails within a bounded time if there
     * is none; the server may have carried out the request all the same. Does not retry.
     */
    Future<JsonObject> send(String command, Map<String, String> parameters);

    /** For how long the server may accept the request after it is sent. */
    static long validSeconds(Map<String, String> parameters) {
        return parameters.containsKey("forced") ? CloudCommand.STOP_VALID_SECONDS : MINUTES.toSeconds(10);
    }

    /**
     * Gives the nodes of a LINSTOR controller. Empty for a healthy controller that keeps them from us, and for an NFS
     * server that accepts a connection. Fails within a bounded time otherwise.
     */
    default Future<Optional<JsonArray>> probe(URI server) {
        return Future.failedFuture("this link reaches no storage");
    }

    /** Succeeds after this many milliseconds. */
    Future<?> pause(long ms);
}
