package io.quorumfence.coordinator.cell;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.Basis;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.CellId;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses.Decided;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the agents over HTTP with mutual TLS. Connects by address; the certificate must name the host id. No call blocks
 * or queues, and each ends within its own timeout. Except for {@link #post}, every future succeeds: a transport that
 * failed is a value. Belongs to one event loop, on which the answers arrive.
 */
public final class AgentCalls {
    /** Reading so much costs less than handing it to a worker. */
    private static final int SMALL_BYTES = 4096;

    private final Vertx vertx;
    private final TlsFiles tls;
    private final Map<AgentAddress, NetworkRoute> routes;
    private final WebClient client;
    private final AgentLimits limits;
    private final LongSupplier clockNs;
    private final GrantBatches grants;
    private final Map<AgentAddress, StatusLine> lines = new HashMap<>();
    private final Map<CellId, KnownParts> parts = new HashMap<>();
    private final Map<AgentAddress, Integer> out = new HashMap<>();
    private final Set<Class<?>> prepared = new HashSet<>();

    public AgentCalls(Vertx vertx, TlsFiles tls, AgentLimits limits, LongSupplier clockNs) {
        this(vertx, tls, limits, clockNs, new HashMap<>());
    }

    private AgentCalls(
            Vertx vertx,
            TlsFiles tls,
            AgentLimits limits,
            LongSupplier clockNs,
            Map<AgentAddress, NetworkRoute> routes) {
        this.vertx = vertx;
        this.tls = tls;
        this.routes = routes;
        this.limits = limits;
        this.clockNs = clockNs;
        grants =
                new GrantBatches(vertx, (agent, body) -> permitCall(agent, AgentRequests.GRANT, body), this::grantMany);
        WebClientOptions options = new WebClientOptions()
                .setSsl(true)
                .setVerifyHost(true)
                .setTrustOptions(new PemTrustOptions().addCertPath(tls.ca().toString()))
                .setKeyCertOptions(new PemKeyCertOptions()
                        .addCertPath(tls.certificate().toString())
                        .addKeyPath(tls.key().toString()))
                .setConnectTimeout((int) limits.statusMs())
                .setSslHandshakeTimeout(limits.statusMs() + StatusLine.LATE_MS)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setFollowRedirects(false)
                .setUserAgent("quorumfence-coordinator");
        // The capped calls, two requests for a status and the late ones always find a connection: nothing queues.
        int statuses = 2 * (int) (2 + StatusLine.LATE_MS / limits.statusMs());
        client = WebClient.create(vertx, options, new PoolOptions().setHttp1MaxSize(limits.callsMax() + statuses));
    }

    /** Has connections of its own, and uses the networks on which these calls reach the agents. */
    public AgentCalls withOwnConnections() {
        return new AgentCalls(vertx, tls, limits, clockNs, routes);
    }

    private NetworkRoute route(AgentAddress agent) {
        return routes.computeIfAbsent(agent, any -> new NetworkRoute(vertx, agent.addresses(), limits.statusMs() / 4));
    }

    /** Reads the status. May be repeated at will. */
    public Future<AgentReport> status(AgentAddress agent) {
        return statuses(agent).read(0, late -> {});
    }

    public AgentWatch.Line statuses(AgentAddress agent) {
        return line(agent);
    }

    private StatusLine line(AgentAddress agent) {
        return lines.computeIfAbsent(
                agent,
                any -> new StatusLine(
                        agent,
                        route(agent),
                        parts.computeIfAbsent(agent.cell(), cell -> new KnownParts()),
                        (address, openMs) -> request(agent, address, HttpMethod.GET, "/v1/status", openMs),
                        limits.statusMs(),
                        clockNs));
    }

    /** After a timeout the gate asks the next agent, whose ballots would then compete with those still under way. */
    private long recordChangeMs(AgentAddress agent) {
        return limits.permitMs() + line(agent).round().recordChangeMs();
    }

    /** Asks the host whether the VM is not with it. Puts a start barrier for that VM there; may be repeated. */
    public Future<HostAnswer> absence(AgentAddress agent, String requestId, VmId vm) {
        var body = new AgentRequests.Absence(requestId, null);
        return call(
                agent,
                AgentRequests.ABSENCE.about(vm).path(),
                limits.absenceMs(),
                body,
                response -> Answers.absence(agent, vm, response),
                cause -> cause instanceof AgentBusy
                        ? new HostAnswer.NotAsked(String.valueOf(cause.getMessage()))
                        : new HostAnswer.NoAnswer(Answers.trouble(cause, limits.absenceMs())));
    }

    /** Has a permit decided. The same request id finds the same permit, so that it may be repeated. */
    public Future<PermitAnswer> permit(
            AgentAddress agent, String requestId, StartQuestion question, Basis basis, long ttlMs) {
        var body = new AgentRequests.Grant(
                requestId, question.vm(), question.lastHost(), question.destination(), basis(basis), ttlMs);
        return grants.ask(agent, body);
    }

    private Future<List<PermitAnswer>> grantMany(AgentAddress agent, List<AgentRequests.Grant> bodies) {
        var body = new AgentRequests.GrantBatch(
                bodies.stream().map(Messages::toMap).toList());
        return call(
                agent,
                AgentRequests.GRANT_BATCH.path(),
                recordChangeMs(agent),
                body,
                response -> Answers.permits(agent, bodies.size(), response),
                cause -> Collections.nCopies(bodies.size(), noAnswer(agent, cause)));
    }

    private PermitAnswer noAnswer(AgentAddress agent, Throwable cause) {
        return new PermitAnswer.NoAnswer(
                "host " + agent.host() + ": " + Answers.trouble(cause, recordChangeMs(agent)),
                Answers.mayHaveArrived(cause));
    }

    private static AgentRequests.Basis basis(Basis basis) {
        return basis instanceof Basis.HostWord word
                ? AgentRequests.HostSays.of(word.host(), word.counter(), word.bootId(), word.rung())
                : AgentRequests.ProvenClaim.of(((Basis.Proven) basis).token());
    }

    /**
     * Ends a permit. May be repeated.
     *
     * @param idle the caller vouches that nobody starts its VM: only then does a redeemed one end
     */
    public Future<PermitAnswer> end(AgentAddress agent, long permit, String reason, boolean idle) {
        String text = reason.substring(0, Math.min(reason.length(), AgentRequests.REASON_MAX));
        var body = new AgentRequests.End(text, idle ? true : null);
        return permitCall(agent, AgentRequests.END.about(permit), body);
    }

    /** Redeems a permit on its destination's agent, right before the VM is started. May be repeated. */
    public Future<PermitAnswer> redeem(AgentAddress agent, long permit, VmId vm) {
        return permitCall(agent, AgentRequests.REDEEM.about(permit), new AgentRequests.Redeem(vm));
    }

    /** Reads a page on which the agent tells of its own host. May be repeated at will. */
    public Future<AgentReply<JsonObject>> page(AgentAddress agent, String path) {
        return call(
                agent,
                path,
                limits.statusMs(),
                null,
                response -> Answers.page(agent.host(), response),
                cause -> Answers.silence(agent.host(), cause, limits.statusMs()));
    }

    /** Passes on an operator's order. May be repeated. */
    public <Q extends Record, A extends Record> Future<AgentReply<A>> order(
            AgentAddress agent, AgentEndpoint<Q, A> endpoint, Q body) {
        boolean changesRecord = body instanceof AgentRequests.VmClass || body instanceof AgentRequests.Member;
        long timeoutMs = changesRecord ? recordChangeMs(agent) : limits.permitMs();
        return call(
                agent,
                endpoint.path(),
                timeoutMs,
                body,
                response -> Answers.order(agent.host(), endpoint, response),
                cause -> Answers.silence(agent.host(), cause, timeoutMs));
    }

    private <Q extends Record> Future<PermitAnswer> permitCall(
            AgentAddress agent, AgentEndpoint<Q, Decided> endpoint, Q body) {
        return call(
                agent,
                endpoint.path(),
                recordChangeMs(agent),
                body,
                response -> Answers.permit(agent, endpoint.path(), response),
                cause -> noAnswer(agent, cause));
    }

    /** Posts a body, or reads where there is none. */
    private <T> Future<T> call(
            AgentAddress agent,
            String uri,
            long timeoutMs,
            @Nullable Record body,
            Function<HttpResponse<Buffer>, T> answered,
            Function<Throwable, T> failed) {
        if (out.getOrDefault(agent, 0) >= limits.callsMax()) {
            return Future.succeededFuture(failed.apply(new AgentBusy(limits.callsMax())));
        }
        out.merge(agent, 1, Integer::sum);
        HttpMethod method = body == null ? HttpMethod.GET : HttpMethod.POST;
        return send(agent, method, uri, timeoutMs, body).transform(result -> {
            out.merge(agent, -1, Integer::sum);
            return Future.succeededFuture(
                    result.succeeded() ? answered.apply(result.result()) : failed.apply(result.cause()));
        });
    }

    private HttpRequest<Buffer> request(
            AgentAddress agent, String address, HttpMethod method, String uri, long timeoutMs) {
        RequestOptions options = new RequestOptions()
                .setHost(agent.host().value())
                .setPort(agent.port())
                .setURI(uri)
                .setSsl(true)
                .setTimeout(timeoutMs);
        SocketAddress server = SocketAddress.inetSocketAddress(agent.port(), address);
        return client.request(method, server, options)
                .timeout(timeoutMs)
                .putHeader("Accept", "application/json, application/problem+json");
    }

    private Future<HttpResponse<Buffer>> send(
            AgentAddress agent, HttpMethod method, String uri, long timeoutMs, @Nullable Record body) {
        Future<HttpResponse<Buffer>> sent = route(agent).send(address -> {
            HttpRequest<Buffer> request = request(agent, address, method, uri, timeoutMs);
            return body == null ? request.send() : request.sendJsonObject(new JsonObject(Messages.toMap(body)));
        });
        // The request's own limit is between two signs of life; this one is for the whole call.
        return sent.timeout(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** Anything but HTTP 200 fails. The answer may hold a whole catalog, so a worker reads all but small ones. */
    public <Q extends Record, A extends Record> Future<A> post(
            AgentAddress agent, AgentEndpoint<Q, A> endpoint, Q body, long timeoutMs) {
        return send(agent, HttpMethod.POST, endpoint.path(), timeoutMs, body)
                .compose(response -> response.statusCode() == 200
                        ? read(response, endpoint.answer())
                        : Future.failedFuture("HTTP " + response.statusCode() + Answers.problemText(response)));
    }

    private <A extends Record> Future<A> read(HttpResponse<Buffer> response, Class<A> type) {
        // The first answer of a type loads its classes.
        if (response.body() == null || response.body().length() > SMALL_BYTES || !prepared.contains(type)) {
            return vertx.executeBlocking(() -> Answers.read(response, type), false)
                    .onSuccess(any -> prepared.add(type));
        }
        try {
            return Future.succeededFuture(Answers.read(response, type));
        } catch (InvalidMessage e) {
            return Future.failedFuture(e);
        }
    }
}
