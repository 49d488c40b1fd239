package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.status.IncidentSummaries;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/** Serves the list of incidents, and the reports that other coordinators copy. Belongs to the gate's loop. */
public final class HistoryApi {
    private static final int EVENTS_READ = 20_000;

    private final GateLoop gate;
    private final History history;

    public HistoryApi(GateLoop gate, History history) {
        this.gate = gate;
        this.history = history;
    }

    public void mount(Router router) {
        Bodies.get(router, "/v1/incidents", this::incidents);
        router.get("/v1/peer/reports").handler(request -> page(request, limit -> reports(request)));
    }

    /** A caller that is up to date may wait for the next report. */
    private Future<Peer.Reports> reports(RoutingContext request) {
        String after = Objects.requireNonNullElse(request.queryParams().get("after"), "");
        if (!Peer.WAIT.equals(request.request().getHeader(Peer.PREFER))) {
            return history.reportsAfter(after);
        }
        Promise<Boolean> written = Promise.promise();
        Runnable wake = () -> written.tryComplete(true);
        history.listen(wake);
        long timer = request.vertx().setTimer(Peer.WAIT_MS, id -> written.tryComplete(false));
        return history.reportsAfter(after)
                .compose(page -> !page.next().equals(after)
                        ? Future.succeededFuture(page)
                        : written.future()
                                .compose(isNew -> isNew ? history.reportsAfter(after) : Future.succeededFuture(page)))
                .andThen(done -> {
                    history.ignore(wake);
                    request.vertx().cancelTimer(timer);
                });
    }

    private void incidents(RoutingContext request) throws Refused {
        CellId cell = Records.only(request, gate).state().cell();
        Context loop = request.vertx().getOrCreateContext();
        page(
                request,
                limit -> history.milestones(cell, EVENTS_READ)
                        .compose(rows -> loop.executeBlocking(() -> newest(rows, limit), false)));
    }

    private static IncidentSummary.IncidentList newest(List<JsonObject> rows, int limit) {
        List<Event> events =
                rows.stream().map(row -> ApiReader.read(row, Event.class)).toList();
        return new IncidentSummary.IncidentList(
                IncidentSummaries.of(events).stream().limit(limit).toList());
    }

    /**
     * Answers with the newest rows of a table, at most {@code ?limit=} of them. The query throws {@link
     * IllegalArgumentException} to refuse one of its own parameters.
     */
    static void page(RoutingContext request, IntFunction<Future<? extends Record>> query) {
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
