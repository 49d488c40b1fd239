package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.notify.NotificationLoop;
import io.quorumfence.coordinator.view.Notifications;
import io.quorumfence.coordinator.view.Notifications.TestResults;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code /v1/notifications}. Belongs to the gate's loop. */
public record NotificationApi(Map<CellId, NotificationLoop> loops) {
    public void mount(Router router) {
        router.get("/v1/notifications").handler(this::list);
        router.post("/v1/notifications/test").handler(this::test);
    }

    private void list(RoutingContext request) {
        String known = request.queryParam("known").stream().findFirst().orElse("");
        Reply.json(
                        200,
                        new Notifications(
                                named(request).map(loop -> loop.report(known)).toList()))
                .send(request);
    }

    private void test(RoutingContext request) {
        Future.all(named(request).flatMap(loop -> loop.test().stream()).toList())
                .onSuccess(all -> Reply.json(200, new TestResults(all.list())).send(request))
                .onFailure(request::fail);
    }

    private Stream<NotificationLoop> named(RoutingContext request) {
        List<String> cells = request.queryParam("cell");
        return loops.entrySet().stream()
                .filter(loop -> cells.isEmpty() || cells.contains(loop.getKey().value()))
                .map(Map.Entry::getValue);
    }
}
