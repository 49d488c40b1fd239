package io.quorumfence.coordinator.api;

import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.function.IntFunction;

/** Answers with the newest rows of a history table, at most {@code ?limit=} of them. */
final class HistoryPage {
    private HistoryPage() {}

    /** The query throws {@link IllegalArgumentException} to refuse one of its own parameters. */
    static void serve(RoutingContext request, IntFunction<Future<? extends Record>> query) {
        String limit = Objects.requireNonNullElse(request.queryParams().get("limit"), "50");
        if (!limit.matches("[1-9][0-9]{0,2}|1000")) {
            Reply.badRequest("limit must be a whole number from 1 to 1000").send(request);
            return;
        }
        try {
            query.apply(Integer.parseInt(limit))
                    .map(page -> Reply.json(200, page))
                    .otherwise(why -> Reply.refusal(
                            503,
                            ApiRefusal.HISTORY_UNAVAILABLE,
                            "the history's disk does not answer; decisions go on without it"))
                    .onSuccess(reply -> reply.send(request));
        } catch (IllegalArgumentException e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(request);
        }
    }
}
