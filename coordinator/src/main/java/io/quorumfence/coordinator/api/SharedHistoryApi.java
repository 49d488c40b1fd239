package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.live.IncidentSummaries;
import io.quorumfence.coordinator.render.ApiReader;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.store.SharedHistory;
import io.quorumfence.coordinator.view.Event;
import io.quorumfence.coordinator.view.IncidentSummary;
import io.quorumfence.model.CellId;
import io.vertx.core.Context;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;

/** Serves the list of incidents, and the reports that other coordinators copy. Belongs to the gate's loop. */
public final class SharedHistoryApi {
    private static final int EVENTS_READ = 20_000;

    private final GateLoop gate;
    private final SharedHistory history;

    public SharedHistoryApi(GateLoop gate, SharedHistory history) {
        this.gate = gate;
        this.history = history;
    }

    public void mount(Router router) {
        router.get("/v1/incidents").handler(this::incidents);
        router.get("/v1/peer/reports")
                .handler(request -> HistoryPage.serve(
                        request,
                        limit -> history.reportsAfter(
                                Objects.requireNonNullElse(request.queryParams().get("after"), ""))));
    }

    private void incidents(RoutingContext request) {
        try {
            CellId cell = Records.only(request, gate).state().cell();
            Context loop = request.vertx().getOrCreateContext();
            HistoryPage.serve(
                    request,
                    limit -> history.milestones(cell, EVENTS_READ)
                            .compose(rows -> loop.executeBlocking(() -> newest(rows, limit), false)));
        } catch (BadBody e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(request);
        }
    }

    private static IncidentSummary.IncidentList newest(List<JsonObject> rows, int limit) {
        List<Event> events =
                rows.stream().map(row -> ApiReader.read(row, Event.class)).toList();
        return new IncidentSummary.IncidentList(
                IncidentSummaries.of(events).stream().limit(limit).toList());
    }
}
