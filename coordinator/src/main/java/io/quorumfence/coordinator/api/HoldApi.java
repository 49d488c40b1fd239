package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.shell.HoldChange;
import io.quorumfence.coordinator.store.History;
import io.quorumfence.coordinator.store.OperatorEntry;
import io.quorumfence.coordinator.view.Problem;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentRequests;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that put a cell on hold and release it. Belongs to the gate's loop. */
record HoldApi(Vertx vertx, GateLoop gate, History history) {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    /** A shorter hold could end before it is confirmed. */
    private static final long MIN_MS = 30_000;

    /** A release has length 0. */
    private record Order(long forMs, String by, String why) {}

    void route(Router router) {
        Bodies.post(router, "/v1/hold", request -> {
            var body = Bodies.attributed(request, Requests.Hold.class);
            serve(request, lengthMs(body.duration()), body.by(), body.why());
        });
        Bodies.post(router, "/v1/hold/release", request -> {
            var body = Bodies.attributed(request, Requests.HoldRelease.class);
            serve(request, 0, body.by(), body.why());
        });
    }

    private void serve(RoutingContext request, long forMs, String by, @Nullable String why) throws BadBody {
        Order order = new Order(forMs, by, why == null ? "" : Bodies.line("why", why));
        CellView view = Records.only(request, gate);
        GateApi.answer(request, carryOut(order, view), reply -> recorded(order, view, reply));
    }

    private static long lengthMs(String text) throws BadBody {
        return Spans.parse(text)
                .map(Duration::toMillis)
                .filter(ms -> ms >= MIN_MS && ms <= AgentRequests.HOLD_MAX_MS)
                .orElseThrow(() -> new BadBody("'for' must be a duration from 30s to 4h, such as 15m or 1h30m, not '"
                        + StartRequestBody.shown(text) + "'"));
    }

    private Future<Reply> carryOut(Order order, CellView view) {
        List<String> hosts =
                view.hold().hostsNeeded().stream().map(HostId::value).toList();
        if (hosts.isEmpty()) {
            return Future.succeededFuture(Reply.refusal(409, ApiRefusal.NO_AGENTS, "no host of the cell is up"));
        }
        // Each host counts from when it is asked, so no hold ends before this.
        Instant until = Instant.now().plusMillis(order.forMs).truncatedTo(ChronoUnit.SECONDS);
        HoldChange change = new HoldChange(vertx, gate, view, order.by);
        return (order.forMs == 0 ? change.release() : change.hold(order.forMs))
                .map(failure -> failure.map(why -> Reply.relayed(409, why.code(), why.detail()))
                        .orElseGet(() -> Reply.json(
                                200,
                                new Receipts.Hold(
                                        view.state().cell().value(),
                                        hosts,
                                        Math.max(
                                                0,
                                                Duration.between(Instant.now(), until)
                                                        .toMillis()),
                                        order.forMs == 0 ? null : until.toString()))));
    }

    private Reply recorded(Order order, CellView view, Reply reply) {
        String what = order.forMs == 0 ? "release-hold" : "hold";
        String result = "taken";
        String detail = order.forMs == 0
                ? "released on every host"
                : "in force for " + Spans.show(Duration.ofMillis(order.forMs));
        if (reply.body() instanceof Problem refused) {
            result = refused.code();
            detail = refused.detail();
        }
        CellId cell = view.state().cell();
        LOG.warn("[{} cell={} by=\"{}\"] {}: {}", what, cell, order.by, result, detail);
        history.add(
                new OperatorEntry(what, cell, view.hosts().iterator().next(), 0, order.by, order.why, result, detail),
                Instant.now().toEpochMilli());
        return reply;
    }
}
