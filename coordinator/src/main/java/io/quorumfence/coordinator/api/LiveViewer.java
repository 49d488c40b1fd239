package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.protocol.Live;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonArray;
import io.vertx.ext.web.RoutingContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One open event stream of {@code GET /v1/live}. Remembers what it has sent, and sends a VM list only on change. */
final class LiveViewer {
    private static final int SKIPS_MAX = 10;

    private final RoutingContext request;
    private final Map<String, List<VmCondition>> sent = new HashMap<>();
    private final Map<String, List<VmCondition>> sentStopped = new HashMap<>();
    private final boolean wantsStopped;
    private int skips;

    LiveViewer(RoutingContext request, boolean wantsStopped) {
        this.wantsStopped = wantsStopped;
        this.request = request;
        request.response()
                .setChunked(true)
                .putHeader("Content-Type", "text/event-stream")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Accel-Buffering", "no");
    }

    boolean wantsStopped() {
        return wantsStopped;
    }

    RoutingContext request() {
        return request;
    }

    /** Nothing queues up for a reader that has stalled: it misses updates, and then loses its connection. */
    void update(CellPicture picture, List<VmCondition> stopped, JsonArray latency, String state) {
        if (request.response().writeQueueFull()) {
            if (++skips > SKIPS_MAX) {
                request.request().connection().close();
            }
            return;
        }
        skips = 0;
        sendChanges(
                "vms", picture.vms().values(), picture.hosts().keySet().stream().map(HostId::value), sent);
        if (wantsStopped) {
            // The host of a stopped VM may have left the cell.
            sendChanges(
                    "stopped",
                    stopped,
                    Stream.concat(
                            sentStopped.keySet().stream(), stopped.stream().map(VmCondition::host)),
                    sentStopped);
        }
        send("latency", latency.encode());
        send("state", state);
    }

    private void sendChanges(
            String event, Collection<VmCondition> all, Stream<String> hosts, Map<String, List<VmCondition>> known) {
        Map<String, List<Live.Vm>> changed = new LinkedHashMap<>();
        Map<String, List<VmCondition>> byHost = all.stream().collect(Collectors.groupingBy(VmCondition::host));
        for (String host : hosts.distinct().toList()) {
            List<VmCondition> vms = byHost.getOrDefault(host, List.of());
            if (!vms.equals(known.put(host, vms))) {
                changed.put(
                        host,
                        vms.stream()
                                .map(vm -> new Live.Vm(vm.vm(), vm.name(), vm.state(), vm))
                                .toList());
            }
        }
        if (!changed.isEmpty()) {
            send(event, ApiJson.text(changed));
        }
    }

    private void send(String event, String json) {
        request.response().write("event: " + event + "\ndata: " + json + "\n\n");
    }
}
