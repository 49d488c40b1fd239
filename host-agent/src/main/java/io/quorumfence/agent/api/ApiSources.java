package io.quorumfence.agent.api;

import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the API serves without the fencing core: the read-only pages and other features' calls. Health is read on the
 * event loop and must be ready; the other pages are built on a worker, because they take long in a large cell.
 *
 * @param health for {@code /health}
 * @param status for {@code /v1/status}
 * @param scrape for {@code /metrics}, in Prometheus' text form
 * @param pages further ones, by path; made on a worker as well
 */
public record ApiSources(
        Supplier<JsonObject> health,
        Supplier<StatusMessage> status,
        Supplier<String> scrape,
        Map<String, Supplier<JsonObject>> pages,
        List<ApiCall<?>> calls) {
    public ApiSources(
            Supplier<JsonObject> health,
            Supplier<StatusMessage> status,
            Supplier<String> scrape,
            Map<String, Supplier<JsonObject>> pages) {
        this(health, status, scrape, pages, List.of());
    }

    public ApiSources {
        pages = Map.copyOf(pages);
    }

    /** The same with one more route. */
    public ApiSources with(ApiCall<?> call) {
        return new ApiSources(
                health,
                status,
                scrape,
                pages,
                Stream.concat(calls.stream(), Stream.of(call)).toList());
    }
}
