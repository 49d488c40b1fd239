package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.TurnedAway;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.Liveness;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.VmNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the router, and serves start requests, hosts, health and metrics. Belongs to the gate's loop. */
public final class GateApi {
    private static final Logger LOG = LoggerFactory.getLogger(GateApi.class);
    /** 500 requests with their siblings. */
    /** No route takes a larger body. */
    public static final long BATCH_MAX = 512 * 1024;

    private final Vertx vertx;
    private final GateLoop gate;
    private final History history;
    private final Supplier<String> metrics;
    private final DecisionReply decisions;

    private final ApiDocument document;
    private final CellPictures pictures;

    /**
     * @param metrics the Prometheus text of now
     * @param document the contract, read beforehand: reading it takes too long for an event loop
     */
    public GateApi(
            Vertx vertx,
            GateLoop gate,
            History history,
            Supplier<String> metrics,
            ApiDocument document,
            CellPictures pictures) {
        this.document = document;
        this.pictures = pictures;
        this.vertx = vertx;
        this.gate = gate;
        this.history = history;
        this.metrics = metrics;
        decisions = new DecisionReply(gate, pictures.names());
    }

    public Router router() {
        Router router = Router.router(vertx);
        Bodies.post(router, "/v1/start-requests", this::ask);
        Bodies.post(router, "/v1/start-requests/batch", BATCH_MAX, this::askMany);
        Bodies.get(router, "/v1/start-requests/:id", this::look);
        router.delete("/v1/start-requests/:id").handler(this::cancel);
        router.get("/v1/start-requests/:id/events")
                .handler(request -> EventFeed.serve(request, vertx, gate, decisions));
        new FenceRequests(vertx, gate, history, pictures.names()).route(router);

        router.get("/v1/hosts").handler(this::hosts);
        Bodies.get(
                router,
                "/v1/usage",
                request -> HostLoads.report(Records.some(request, gate), pictures::planner, request.queryParam("vms"))
                        .send(request));
        Bodies.get(router, "/v1/hosts/:host", OneHost.endpoint(gate, this::host));

        Bodies.post(router, "/v1/hosts/:host/evacuations", BATCH_MAX, OneHost.endpoint(gate, this::evacuate));
        new OperatorOrders(gate, history).route(router);

        router.get("/v1/hook").handler(request -> HostPages.hook(request, gate, pictures.names()));
        router.get("/v1/power").handler(request -> HostPages.power(request, gate));
        router.get("/v1/decisions").handler(this::decisions);
        router.get("/health").handler(this::health);
        router.get("/metrics").handler(request -> text(request, "text/plain; version=0.0.4", metrics.get()));
        router.get("/openapi.yaml").handler(request -> text(request, "application/yaml", document.yaml()));
        router.get("/openapi.json").handler(request -> text(request, "application/json", document.json()));
        for (int status : new int[] {400, 404, 405, 406, 413, 415}) {
            router.errorHandler(status, request -> Reply.ofStatus(status).send(request));
        }
        router.errorHandler(500, request -> {
            LOG.error("{} {} failed", request.request().method(), request.normalizedPath(), request.failure());
            Reply.ofStatus(500).send(request);
        });
        return router;
    }

    private void ask(RoutingContext request) throws Refused {
        StartRequestBody body = StartRequestBody.of(Bodies.strict(request, Requests.Start.class), Names.of(gate));
        answer(request, gate.ask(body.requestId(), body.question(), body.waitMs()), decisions::toAsk);
    }

    private void askMany(RoutingContext request) throws Refused {
        BatchBody body = Bodies.strict(request, BatchBody.class);
        List<StartRequestBody> starts = body.starts(Names.of(gate));
        decisions.askAll(
                request,
                starts.stream().map(StartRequestBody::requestId).toList(),
                starts.stream().map(StartRequestBody::question).toList(),
                StartRequestBody.waitMs(body.waitFor()),
                (counts, results) -> new BatchAnswer(null, null, null, counts, results));
    }

    private void evacuate(RoutingContext request, OneHost one) throws Refused {
        new Evacuation(request, one).ask(request, decisions);
    }

    private void look(RoutingContext request) throws Refused {
        String id = request.pathParam("id");
        if (gate.request(id).isEmpty()) {
            throw new Refused(unknown(id));
        }
        List<String> wait = request.queryParam("wait");
        long waitMs = wait.isEmpty() ? 0 : StartRequestBody.waitMs(wait.get(0));
        Future<StartRequest> found =
                waitMs == 0 ? Future.succeededFuture(gate.request(id).orElseThrow()) : gate.follow(id, waitMs);
        answer(request, found, decisions::toLook);
    }

    private void cancel(RoutingContext request) {
        answer(request, gate.cancel(request.pathParam("id")), decisions::toCancel);
    }

    static <T> void answer(RoutingContext request, Future<T> found, Function<T, Reply> form) {
        found.onSuccess(answer -> form.apply(answer).send(request)).onFailure(why -> {
            if (why instanceof TurnedAway away) {
                turnedAway(away).send(request);
            } else {
                request.fail(why);
            }
        });
    }

    static Reply turnedAway(TurnedAway away) {
        String text = String.valueOf(away.getMessage());
        int status = ApiRefusal.UNKNOWN_REQUEST.is(away.code()) ? 404 : away.isRetryable() ? 503 : 409;
        return Reply.relayed(status, away.code(), text);
    }

    static Reply unknown(String id) {
        String shown = StartRequestBody.isRequestId(id) ? id : "of this form";
        return Reply.refusal(404, ApiRefusal.UNKNOWN_REQUEST, "no request has id " + shown);
    }

    private void hosts(RoutingContext request) {
        List<CellPicture> cells = Records.all(gate).map(pictures::of).toList();
        Reply.ok(
                request,
                new Hosts(
                        StatusApi.worst(cells),
                        Callers.warnings(request),
                        cells.stream()
                                .map(cell -> HostViews.cell(
                                        cell, pictures.planner(cell.view().cell())))
                                .toList()));
    }

    private void host(RoutingContext request, OneHost one) {
        Reply.ok(request, HostViews.host(one.host(), pictures.of(one.view())));
    }

    private void decisions(RoutingContext request) {
        VmNames names = pictures.names();
        HistoryApi.page(
                request,
                limit -> history.latest(limit)
                        .compose(starts -> history.operators(limit)
                                .compose(operators -> history.fenceVerdicts(limit)
                                        .map(fences -> new Decisions(
                                                Records.rows(starts, Decisions.Decision.class, names),
                                                Records.rows(operators, Decisions.OperatorAct.class, names),
                                                Records.rows(fences, FenceVerdict.class, names))))));
    }

    private void health(RoutingContext request) {
        List<Liveness.CellAgents> cells = Records.all(gate)
                .map(view -> new Liveness.CellAgents(
                        view.cell().value(),
                        view.state().agents().size(),
                        view.hosts().stream()
                                .filter(host -> view.recent(host).isPresent())
                                .count()))
                .toList();
        History.Health health = history.health();
        Liveness body = new Liveness(
                gate.isStopped() ? "stopped" : "up",
                cells,
                new Liveness.HistoryState(
                        health.isWell() ? "ok" : "failing", health.trouble(), health.queued(), health.lost()));
        Reply.json(gate.isStopped() ? 503 : 200, body).send(request);
    }

    private static void text(RoutingContext request, String type, String body) {
        request.response()
                .putHeader("Content-Type", type)
                .putHeader("Cache-Control", "no-store")
                .end(body);
    }
}
