package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Live;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonArray;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One open event stream of {@code GET /v1/live}. Remembers what it has sent, and sends a VM list only on change. */
final class LiveViewer {
    private static final int SKIPS_MAX = 10;

    private final RoutingContext request;
    private final Map<HostId, List<VmCondition>> sent = new HashMap<>();
    private int skips;

    LiveViewer(RoutingContext request) {
        this.request = request;
        request.response()
                .setChunked(true)
                .putHeader("Content-Type", "text/event-stream")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Accel-Buffering", "no");
    }

    RoutingContext request() {
        return request;
    }

    /** Nothing queues up for a reader that has stalled: it misses updates, and then loses its connection. */
    void update(CellPicture picture, JsonArray latency, String state) {
        if (request.response().writeQueueFull()) {
            if (++skips > SKIPS_MAX) {
                request.request().connection().close();
            }
            return;
        }
        skips = 0;
        Map<String, List<Live.Vm>> changed = new LinkedHashMap<>();
        Map<String, List<VmCondition>> byHost =
                picture.vms().values().stream().collect(Collectors.groupingBy(VmCondition::host));
        for (HostId host : picture.hosts().keySet()) {
            List<VmCondition> vms = byHost.getOrDefault(host.value(), List.of());
            if (!vms.equals(sent.put(host, vms))) {
                changed.put(
                        host.value(),
                        vms.stream()
                                .map(vm -> new Live.Vm(vm.vm(), vm.name(), vm.state(), vm))
                                .toList());
            }
        }
        if (!changed.isEmpty()) {
            send("vms", ApiJson.text(changed));
        }
        send("latency", latency.encode());
        send("state", state);
    }

    private void send(String event, String json) {
        request.response().write("event: " + event + "\ndata: " + json + "\n\n");
    }
}
