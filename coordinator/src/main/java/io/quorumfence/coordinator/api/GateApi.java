package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.StartRequest;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.live.CellPictures;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.shell.TurnedAway;
import io.quorumfence.coordinator.store.History;
import io.quorumfence.coordinator.view.BatchAnswer;
import io.quorumfence.coordinator.view.Decisions;
import io.quorumfence.coordinator.view.FenceVerdict;
import io.quorumfence.coordinator.view.Hosts;
import io.quorumfence.coordinator.view.Liveness;
import io.quorumfence.coordinator.view.Requests;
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

/** The routes. Belongs to the gate's loop: handlers read its state and hand asks to it, nothing more. */
public final class GateApi {
    private static final Logger LOG = LoggerFactory.getLogger(GateApi.class);
    /** 500 requests with their siblings. */
    private static final long BATCH_MAX = 512 * 1024;

    private final Vertx vertx;
    private final GateLoop gate;
    private final History history;
    private final Supplier<String> metrics;
    private final DecisionReply decisions;
    private final BatchReply batches;
    private final Evacuations evacuations;
    private final ConfirmDead confirmations;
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
        batches = new BatchReply(gate, decisions);
        evacuations = new Evacuations(batches);
        confirmations = new ConfirmDead(gate, history);
    }

    public Router router() {
        Router router = Router.router(vertx);
        Bodies.post(router, "/v1/start-requests", this::ask);
        Bodies.post(router, "/v1/start-requests/batch", BATCH_MAX, this::askMany);
        router.get("/v1/start-requests/:id").handler(Bodies.handler(this::look));
        router.delete("/v1/start-requests/:id").handler(this::cancel);
        router.get("/v1/start-requests/:id/events")
                .handler(request -> EventFeed.serve(request, vertx, gate, decisions));
        new FenceRequests(vertx, gate, history, pictures.names()).route(router);
        new HoldApi(vertx, gate, history).route(router);
        router.get("/v1/hosts").handler(this::hosts);
        router.get("/v1/usage")
                .handler(request -> HostLoads.report(
                                Records.named(request, gate), pictures::planner, request.queryParam("vms"))
                        .send(request));
        router.get("/v1/hosts/:host").handler(Bodies.handler(OneHost.endpoint(gate, this::host)));
        Bodies.post(
                router,
                "/v1/hosts/:host/release",
                OneHost.endpoint(gate, (request, one) -> OneHost.release(request, gate, one)));
        Bodies.post(router, "/v1/hosts/:host/evacuations", BATCH_MAX, OneHost.endpoint(gate, evacuations::ask));
        Bodies.post(router, "/v1/hosts/:host/confirm-dead", OneHost.endpoint(gate, confirmations::tell));
        Bodies.post(router, "/v1/hosts/:host/fence", OneHost.endpoint(gate, confirmations::fence));
        Bodies.post(
                router,
                "/v1/hosts/:host/power/trust",
                OneHost.endpoint(gate, new DeviceTrustApi(gate, history)::trust));
        Bodies.post(router, "/v1/members/:host", request -> Members.change(request, gate));
        router.get("/v1/vms/classes").handler(request -> VmClasses.list(request, gate, pictures.names()));
        Bodies.post(router, "/v1/vms/:vm/class", request -> VmClasses.change(request, gate));
        Bodies.post(router, "/v1/permits/:permit/end", request -> PermitEnds.end(request, gate));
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

    private void ask(RoutingContext request) throws BadBody {
        StartRequestBody body = StartRequestBody.of(Bodies.strict(request, Requests.Start.class), Names.of(gate));
        answer(request, gate.ask(body.requestId(), body.question(), body.waitMs()), decisions::toAsk);
    }

    private void askMany(RoutingContext request) throws BadBody {
        BatchBody body = Bodies.strict(request, BatchBody.class);
        List<StartRequestBody> starts = body.starts(Names.of(gate));
        batches.ask(
                request,
                starts.stream().map(StartRequestBody::requestId).toList(),
                starts.stream().map(StartRequestBody::question).toList(),
                StartRequestBody.waitMs(body.waitFor()),
                (counts, results) -> new BatchAnswer(null, null, null, counts, results));
    }

    private void look(RoutingContext request) throws BadBody {
        String id = request.pathParam("id");
        if (gate.request(id).isEmpty()) {
            unknown(id).send(request);
            return;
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
        List<CellPicture> cells = gate.state().cells().keySet().stream()
                .map(id -> pictures.of(Records.view(gate, id).orElseThrow()))
                .toList();
        Reply.json(
                        200,
                        new Hosts(
                                StatusApi.worst(cells),
                                Callers.warnings(request),
                                cells.stream()
                                        .map(cell -> HostViews.cell(
                                                cell,
                                                pictures.planner(
                                                        cell.view().state().cell())))
                                        .toList()))
                .send(request);
    }

    private void host(RoutingContext request, OneHost one) {
        Reply.json(200, HostViews.host(one.host(), pictures.of(one.view()))).send(request);
    }

    private void decisions(RoutingContext request) {
        VmNames names = pictures.names();
        HistoryPage.serve(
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
        List<Liveness.CellAgents> cells = gate.state().cells().keySet().stream()
                .map(id -> Records.view(gate, id).orElseThrow())
                .map(view -> new Liveness.CellAgents(
                        view.state().cell().value(),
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
