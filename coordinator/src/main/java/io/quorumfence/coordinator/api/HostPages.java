package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.PageAnswer;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.HostReports;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.VmNames;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** What every host of a cell tells of itself, asked anew for each reader. */
final class HostPages {
    /** The agents' pages are passed on whole, also the fields that {@link HostReports} does not know. */
    record Pages(@Nullable Object cells) {}

    private HostPages() {}

    /** The promise that no VM starts twice, whoever starts it, holds once every host enforces. */
    static void hook(RoutingContext request, GateLoop gate, VmNames names) {
        serve(request, gate, "/v1/hook", (cell, hosts) -> {
            hosts.forEach(host -> host.getJsonArray("refusals", new JsonArray())
                    .forEach(refusal -> Records.withVmName((JsonObject) refusal, names)));
            boolean all =
                    !hosts.isEmpty() && hosts.stream().allMatch(host -> Boolean.TRUE.equals(host.getValue("enforces")));
            return cell.put("inForce", all);
        });
    }

    static void shadow(RoutingContext request, GateLoop gate) {
        serve(request, gate, "/v1/shadow", (cell, hosts) -> cell);
    }

    static void power(RoutingContext request, GateLoop gate) {
        serve(request, gate, "/v1/power", (cell, hosts) -> cell);
    }

    private static void serve(
            RoutingContext request,
            GateLoop gate,
            String path,
            BiFunction<JsonObject, List<JsonObject>, JsonObject> verdict) {
        List<String> named = request.queryParam("cell");
        List<Future<JsonObject>> cells = new ArrayList<>();
        for (CellId id : gate.state().cells().keySet()) {
            if (named.isEmpty() || named.contains(id.value())) {
                cells.add(gate.pages(id, path).map(answers -> {
                    List<JsonObject> hosts =
                            answers.stream().map(HostPages::host).toList();
                    return verdict.apply(new JsonObject().put("cell", id.value()), hosts)
                            .put("hosts", new JsonArray(hosts));
                }));
            }
        }
        Future.all(cells)
                .onSuccess(all -> Reply.json(200, new Pages(ApiJson.plain(new JsonArray(all.list()))))
                        .send(request))
                .onFailure(request::fail);
    }

    private static JsonObject host(PageAnswer answer) {
        JsonObject page = answer.page().orElseGet(() -> new JsonObject().put("trouble", answer.trouble()));
        page.remove("v");
        return page.put("host", answer.host().value())
                .put("answers", answer.page().isPresent());
    }
}
