package io.quorumfence.agent.api;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.Caller;
import io.quorumfence.agent.peer.Caller.Right;
import io.quorumfence.agent.peer.Exchange;
import io.quorumfence.agent.peer.MalformedJson;
import io.quorumfence.agent.peer.PeerJson;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.PlatformHandler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps each path of the agent's API to its handler, and to the right a caller needs. Belongs to one event loop. */
final class Routes {
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    static final long BODY_MAX = 64 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
    private static final int[] ROUTER_STATUSES = {400, 404, 405, 406, 413, 415, 500};

    private final Executor pages = Threads.queueing("api-pages", 4);
    private final Vertx vertx;
    private final ApiSettings settings;
    private final ApiSources sources;
    private final Waiting waiting;
    private final StatusFeed status;
    private final Supplier<Duration> gateDeadline;
    /** Every path has one method: what is not read is posted. */
    private final Set<String> gets = new HashSet<>();

    Routes(
            Vertx vertx,
            ApiSettings settings,
            ApiSources sources,
            Waiting waiting,
            StatusFeed status,
            Supplier<Duration> gateDeadline) {
        this.status = status;
        this.vertx = vertx;
        this.settings = settings;
        this.sources = sources;
        this.waiting = waiting;
        this.gateDeadline = gateDeadline;
    }

    Router router() {
        Router router = Router.router(vertx);
        reads(router);
        GateCalls.ROUTES.forEach(route -> gate(router, route));
        post(router, AgentRequests.GRANT_BATCH.path(), Right.GATE, this::grantMany);
        peer(router, PeerJson.OPINION_PATH, (request, body) -> {
            boolean withDevice = request.queryParams().contains(PeerJson.WITH_DEVICE);
            ask(request, Exchange.opinion(asker(request), body, withDevice));
        });
        peer(router, PeerJson.SHELL_PATH, (request, body) -> ask(request, Exchange.shell(asker(request), body)));
        peer(router, PeerJson.STORAGE_PATH, (request, body) -> ask(request, Exchange.storage(asker(request), body)));
        peer(router, PeerJson.PROMISE_PATH, (request, body) -> ask(request, Exchange.promise(asker(request), body)));
        for (String path : List.of(StorageCalls.CLOSE_PATH, StorageCalls.RECORD_PATH)) {
            peer(
                    router,
                    path,
                    (request, body) -> waiting.ask(
                            request, gateDeadline.get(), StorageCalls.question(path, body), GateCalls::record));
        }
        sources.calls()
                .forEach(call ->
                        post(router, call.endpoint().path(), call.right(), (request, body) -> call.serve(request)));
        for (int code : ROUTER_STATUSES) {
            router.errorHandler(code, request -> failed(request, code));
        }
        return router;
    }

    private void reads(Router router) {
        get(
                router,
                "/health",
                Right.READ,
                request -> HttpAnswers.send(request, Answer.ok(sources.health().get())));
        get(router, "/v1/status", Right.READ, status::serve);
        get(
                router,
                "/metrics",
                Right.READ,
                request -> made(
                        request,
                        PROMETHEUS,
                        () -> Buffer.buffer(sources.scrape().get())));
        sources.pages()
                .forEach((path, page) -> get(
                        router,
                        path,
                        Right.READ,
                        request -> made(request, Answer.JSON, () -> page.get().toBuffer())));
        get(
                router,
                "/v1/record",
                Right.GATE,
                request -> waiting.ask(
                        request, gateDeadline.get(), RequestObservation.RecordAsked::new, GateCalls::record));
    }

    /** Many permits in one call, so that they reach the record in one version. A malformed one fails alone. */
    private void grantMany(RoutingContext request, JsonObject body) throws MalformedJson {
        List<JsonObject> grants = PeerJson.read(body, AgentRequests.GRANT_BATCH.request()).permits().stream()
                .map(JsonObject::new)
                .toList();
        waiting.askAll(
                request,
                gateDeadline.get(),
                grants.stream()
                        .map(grant -> question(GateCalls.GRANT, request, grant))
                        .toList(),
                GateCalls.GRANT::answer,
                (place, answer) -> GateTrace.log(settings.self(), AgentRequests.GRANT, "", grants.get(place), answer));
    }

    private void gate(Router router, GateCalls.Route<?> route) {
        post(
                router,
                route.endpoint().path(),
                Right.GATE,
                (request, body) -> waiting.ask(
                        request,
                        gateDeadline.get(),
                        question(route, request, body),
                        route::answer,
                        answer -> GateTrace.log(settings.self(), route.endpoint(), idInPath(request), body, answer)));
    }

    private static Waiting.Question question(GateCalls.Route<?> route, RoutingContext request, JsonObject body) {
        return reply -> route.question(new GateCalls.Call(reply, caller(request).name(), idInPath(request)), body);
    }

    private static String idInPath(RoutingContext request) {
        return String.join("", request.pathParams().values());
    }

    private static HostId asker(RoutingContext request) {
        return caller(request).host();
    }

    private void ask(RoutingContext request, Exchange asked) {
        Waiting.Rendering rendering = reply -> asked.answer().apply(reply).map(body -> Answer.of(200, body));
        waiting.ask(request, settings.peerDeadline(), asked.question()::apply, rendering);
    }

    /** The version comes before everything else: the fields of another one may mean something else. */
    private void peer(Router router, String path, PostHandler handler) {
        post(router, path, Right.PEER, (request, body) -> {
            long version = PeerJson.version(body);
            if (version == PeerJson.VERSION) {
                handler.handle(request, body);
            } else {
                HttpAnswers.send(request, Problem.versionMismatch(version).answer());
            }
        });
    }

    @FunctionalInterface
    private interface PostHandler {
        void handle(RoutingContext request, JsonObject body) throws MalformedJson;
    }

    private void get(Router router, String path, Right right, Handler<RoutingContext> handler) {
        gets.add(path);
        router.get(path).handler(request -> authorise(request, right)).handler(handler);
    }

    private void post(Router router, String path, Right right, PostHandler handler) {
        boolean hasRecord = path.equals(PeerJson.PROMISE_PATH) || path.equals(StorageCalls.RECORD_PATH);
        long limit = BODY_MAX + (hasRecord ? PeerMessages.RECORD_MAX : 0);
        router.route(HttpMethod.POST, path)
                .consumes("application/json")
                // Before the body is read, and of the kind that the router lets stand there.
                .handler((PlatformHandler) request -> authorise(request, right))
                .handler(BodyHandler.create(false).setBodyLimit(limit))
                .handler(request -> {
                    try {
                        handler.handle(
                                request,
                                body(request).orElseThrow(() -> new MalformedJson("the body is not a JSON object")));
                    } catch (MalformedJson e) {
                        HttpAnswers.send(
                                request,
                                Problem.badRequest(String.valueOf(e.getMessage()))
                                        .answer());
                    }
                });
    }

    private void authorise(RoutingContext request, Right right) {
        Optional<Caller> caller = Caller.of(request.request().sslSession(), settings.members());
        if (caller.isPresent() && caller.get().may(right)) {
            request.put(Caller.class.getName(), caller.get());
            request.next();
            return;
        }
        String who = caller.map(known -> "certificate name '" + known.name() + "'")
                .orElse("a certificate without exactly one common name");
        HttpAnswers.send(
                request,
                Problem.forbidden(who + " may not call " + request.normalizedPath())
                        .answer());
    }

    private static Caller caller(RoutingContext request) {
        return request.get(Caller.class.getName());
    }

    private static Optional<JsonObject> body(RoutingContext request) {
        if (request.body().length() <= 0) {
            return Optional.empty();
        }
        try {
            return Json.decodeValue(request.body().buffer()) instanceof JsonObject object
                    ? Optional.of(object)
                    : Optional.empty();
        } catch (DecodeException e) {
            return Optional.empty();
        }
    }

    /** Made on a worker and in no order: one slow reader must not hold up another. */
    private void made(RoutingContext request, String contentType, Callable<Buffer> page) {
        Threads.call(pages, vertx.getOrCreateContext(), page)
                .onSuccess(body -> request.response()
                        .putHeader("Content-Type", contentType)
                        .putHeader("Cache-Control", "no-store")
                        .end(body))
                .onFailure(request::fail);
    }

    private void failed(RoutingContext request, int status) {
        Throwable cause = request.failure();
        if (cause != null && status == 500) {
            LOG.error("{} {} failed", request.request().method(), request.normalizedPath(), cause);
        }
        if (status == 405) {
            request.response().putHeader("Allow", gets.contains(request.normalizedPath()) ? "GET" : "POST");
        }
        HttpAnswers.send(request, Problem.ofStatus(status).answer());
    }
}
