package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cloudstack.CloudStackChecks;
import io.quorumfence.coordinator.view.CloudStackReport;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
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
        List<Future<CloudStackReport.CellFindings>> cells = checks.entrySet().stream()
                .filter(cell -> named.isEmpty() || named.contains(cell.getKey().value()))
                .map(cell -> cell.getValue()
                        .run()
                        .map(found -> new CloudStackReport.CellFindings(
                                cell.getKey().value(),
                                found.stream()
                                        .map(one -> new CloudStackReport.CheckResult(
                                                one.level(), one.check(), one.text(), one.remedy()))
                                        .toList())))
                .toList();
        Future.all(cells)
                .onSuccess(
                        all -> Reply.json(200, new CloudStackReport(all.list())).send(request))
                .onFailure(request::fail);
    }
}
