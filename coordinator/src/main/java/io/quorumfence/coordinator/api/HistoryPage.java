package io.quorumfence.coordinator.api;

import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/** Answers with the newest rows of a history table, at most {@code ?limit=} of them. */
final class HistoryPage {
    private HistoryPage() {}

    /** The query throws {@link IllegalArgumentException} to refuse one of its own parameters. */
    static void serve(RoutingContext request, String field, IntFunction<Future<List<JsonObject>>> query) {
        String limit = Objects.requireNonNullElse(request.queryParams().get("limit"), "50");
        if (!limit.matches("[1-9][0-9]{0,2}|1000")) {
            Reply.badRequest("limit must be a whole number from 1 to 1000").send(request);
            return;
        }
        try {
            query.apply(Integer.parseInt(limit))
                    .map(rows -> Reply.json(200, new JsonObject().put(field, new JsonArray(rows))))
                    .otherwise(why -> Reply.problem(
                            503,
                            "history-unavailable",
                            "The history does not answer",
                            "cannot read the history: " + why.getMessage(),
                            true))
                    .onSuccess(reply -> reply.send(request));
        } catch (IllegalArgumentException e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(request);
        }
    }
}
