package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.AgentReply;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.HostReports;
import io.quorumfence.coordinator.protocol.json.ApiJson;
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

/**
 * Asks every agent anew for each {@code GET /v1/hook}, {@code /v1/power} and {@code /v1/shadow}, so that an operator
 * can check the hosts' libvirt hooks, their fence devices, and what they would have done in shadow mode.
 */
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
                .onSuccess(all -> Reply.ok(request, new Pages(ApiJson.plain(new JsonArray(all.list())))))
                .onFailure(request::fail);
    }

    private static JsonObject host(AgentReply<JsonObject> answer) {
        JsonObject page = answer.body() == null ? JsonObject.of("trouble", answer.detail()) : answer.body();
        page.remove("v");
        return page.put("host", answer.agent().value()).put("answers", answer.isDone());
    }
}
