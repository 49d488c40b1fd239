package io.quorumfence.coordinator.status;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.Live;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keeps the last 900 samples of each storage's latency on its slowest host, for the web page. */
public final class LatencySamples {
    private static final int KEPT = 900;

    private final Deque<JsonObject> samples = new ArrayDeque<>();

    public void sample(CellView view, long wallMs) {
        Map<String, Long> worst = new TreeMap<>();
        view.hosts().stream()
                .flatMap(host -> view.answering(host).stream())
                .flatMap(status -> status.storages().stream())
                .forEach(worker -> {
                    // A hung or failing storage has no latency. The time since its last success uses up the lease.
                    Long ms = worker.state().equals("ok") ? worker.lastLatencyMs() : worker.lastOkAgeMs();
                    if (ms != null) {
                        worst.merge(worker.id(), ms, Math::max);
                    }
                });
        samples.addLast(ApiJson.object(new Live.LatencySample(wallMs, worst)));
        if (samples.size() > KEPT) {
            samples.removeFirst();
        }
    }

    public JsonArray all() {
        return new JsonArray(List.copyOf(samples));
    }

    public JsonArray newest() {
        return new JsonArray(Stream.ofNullable(samples.peekLast()).toList());
    }
}
