package io.quorumfence.coordinator.store;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of the history that says who asked for each change. Neither method blocks. */
public interface AuditLog {
    void add(Call call);

    /** The newest calls first; with a role, only calls to routes that need it. Fails if the disk does not answer. */
    Future<List<JsonObject>> calls(@Nullable String role, int limit);

    /**
     * One call to the API.
     *
     * @param authenticated false if the name is only what the caller claimed
     * @param role the role that the route needs
     * @param call the HTTP method and the resource
     * @param status the HTTP status, or 0 if the caller hung up first
     */
    record Call(
            Instant at,
            String by,
            boolean authenticated,
            String address,
            String role,
            String call,
            int status,
            String why) {}
}
