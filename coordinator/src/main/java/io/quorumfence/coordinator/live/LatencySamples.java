package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Live;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The latency of each storage on its slowest host, for the last 900 samples. */
public final class LatencySamples {
    private static final int KEPT = 900;

    private final Deque<JsonObject> samples = new ArrayDeque<>();

    public void sample(CellView view, long wallMs) {
        Map<String, Long> worst = new TreeMap<>();
        view.hosts().stream()
                .flatMap(host -> view.answering(host).stream())
                .flatMap(status -> status.storages().stream())
                .forEach(lane -> {
                    // A hung or failing storage has no latency. The time since its last success uses up the lease.
                    Long ms = lane.state().equals("ok") ? lane.lastLatencyMs() : lane.lastOkAgeMs();
                    if (ms != null) {
                        worst.merge(lane.id(), ms, Math::max);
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
