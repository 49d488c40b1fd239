package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.status.OwnVms.OwnVm;
import io.quorumfence.coordinator.live.VmInventory;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One open event stream of {@code GET /v1/live}. Remembers what it has sent, and sends a VM list only on change. */
final class LiveViewer {
    private static final int SKIPS_MAX = 10;

    private final RoutingContext request;
    private final Map<HostId, List<OwnVm>> sent = new HashMap<>();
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
    void update(CellView view, JsonArray latency, String state) {
        if (request.response().writeQueueFull()) {
            if (++skips > SKIPS_MAX) {
                request.request().connection().close();
            }
            return;
        }
        skips = 0;
        JsonObject changed = new JsonObject();
        for (HostId host : view.hosts()) {
            List<OwnVm> vms = VmInventory.of(host, view);
            if (!vms.equals(sent.put(host, vms))) {
                changed.put(
                        host.value(),
                        vms.stream()
                                .map(vm ->
                                        JsonObject.of("vm", vm.vm().toString(), "name", vm.name(), "state", vm.state()))
                                .toList());
            }
        }
        if (!changed.isEmpty()) {
            send("vms", changed.encode());
        }
        send("latency", latency.encode());
        send("state", state);
    }

    private void send(String event, String json) {
        request.response().write("event: " + event + "\ndata: " + json + "\n\n");
    }
}
