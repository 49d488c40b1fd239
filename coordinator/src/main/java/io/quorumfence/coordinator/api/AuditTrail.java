package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.Audit;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Records who asked for each change and how it was answered, and serves that list. */
final class AuditTrail {
    private static final int TEXT_MAX = 200;

    private final History log;

    AuditTrail(History log) {
        this.log = log;
    }

    /** Also records a call whose caller hangs up: the change may be made all the same. */
    void record(RoutingContext request, Role needed) {
        String address = request.request().remoteAddress().hostAddress();
        request.addEndHandler(ended -> {
            JsonObject body = needed == Role.OPERATE ? body(request) : new JsonObject();
            Optional<String> name = Callers.name(request);
            String created = request.response().headers().get("Location");
            log.add(new History.Call(
                    Instant.now(),
                    name.orElseGet(() -> line(body.getValue("by"))),
                    name.isPresent(),
                    address,
                    needed.word(),
                    line(request.request().method() + " "
                            + (created == null ? request.request().uri() : created)),
                    ended.succeeded() ? request.response().getStatusCode() : 0,
                    line(body.getValue("why"))));
        });
    }

    void list(RoutingContext request) {
        String role = request.queryParams().get("role");
        HistoryApi.page(
                request,
                limit -> log.calls(role == null ? null : Role.of(role).word(), limit)
                        .map(rows -> new Audit(rows.stream()
                                .map(row -> ApiReader.read(row, Audit.Call.class))
                                .toList())));
    }

    private static JsonObject body(RoutingContext request) {
        try {
            return Objects.requireNonNullElseGet(request.body().asJsonObject(), JsonObject::new);
        } catch (DecodeException | ClassCastException refusedByTheRoute) {
            return new JsonObject();
        }
    }

    static String line(@Nullable Object value) {
        String text = value instanceof String given ? given.replaceAll("\\p{Cc}", " ") : "";
        return text.substring(0, Math.min(text.length(), TEXT_MAX));
    }
}
