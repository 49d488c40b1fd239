package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.notify.NotificationLoop;
import io.quorumfence.coordinator.protocol.Notifications;
import io.quorumfence.coordinator.protocol.Notifications.TestResults;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/notifications}. Coordinators read there what the others have sent, so as not to repeat it, and
 * {@code qf alert} has test messages sent. Belongs to the gate's loop.
 */
public record NotificationApi(Map<CellId, NotificationLoop> loops) {
    public void mount(Router router) {
        router.get("/v1/notifications").handler(this::list);
        router.post("/v1/notifications/test").handler(this::test);
    }

    private void list(RoutingContext request) {
        String known = request.queryParam("known").stream().findFirst().orElse("");
        Reply.ok(
                request,
                new Notifications(named(request).map(loop -> loop.report(known)).toList()));
    }

    private void test(RoutingContext request) {
        Future.all(named(request).flatMap(loop -> loop.test().stream()).toList())
                .onSuccess(all -> Reply.ok(request, new TestResults(all.list())))
                .onFailure(request::fail);
    }

    private Stream<NotificationLoop> named(RoutingContext request) {
        List<String> cells = request.queryParam("cell");
        return loops.entrySet().stream()
                .filter(loop -> cells.isEmpty() || cells.contains(loop.getKey().value()))
                .map(Map.Entry::getValue);
    }
}
