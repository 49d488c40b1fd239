package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cloudstack.CloudStackChecks;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;

/** {@code GET /v1/cloudstack}. Belongs to the gate's event loop. */
public record CloudStackApi(Map<CellId, CloudStackChecks> checks) {
    public void mount(Router router) {
        router.get("/v1/cloudstack").handler(this::check);
    }

    private void check(RoutingContext request) {
        List<String> named = request.queryParam("cell");
        List<Future<JsonObject>> cells = checks.entrySet().stream()
                .filter(cell -> named.isEmpty() || named.contains(cell.getKey().value()))
                .map(cell -> cell.getValue()
                        .run()
                        .map(found -> JsonObject.of("cell", cell.getKey().value(), "findings", new JsonArray(found))))
                .toList();
        Future.all(cells)
                .onSuccess(all -> Reply.json(200, JsonObject.of("cells", new JsonArray(all.list())))
                        .send(request))
                .onFailure(request::fail);
    }
}
