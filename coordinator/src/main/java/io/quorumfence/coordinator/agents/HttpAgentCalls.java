package io.quorumfence.coordinator.agents;

import io.quorumfence.coordinator.core.AgentReport;
import io.quorumfence.coordinator.core.Basis;
import io.quorumfence.coordinator.core.HostAnswer;
import io.quorumfence.coordinator.core.PermitAnswer;
import io.quorumfence.coordinator.core.StartQuestion;
import io.quorumfence.coordinator.core.StorageRound;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusParts;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the agents over HTTP with mutual TLS. Connects by address; the certificate must name the host id. Belongs to
 * one event loop.
 */
public final class HttpAgentCalls implements AgentCalls {
    private final Vertx vertx;
    private final TlsFiles tls;
    private final Map<AgentAddress, NetworkRoute> routes;
    private final WebClient client;
    private final AgentLimits limits;
    private final LongSupplier clockNs;
    private final GrantBatches grants;
    private final Map<AgentAddress, StorageRound> rounds = new HashMap<>();
    private final Map<CellId, KnownParts> parts = new HashMap<>();
    private final Map<AgentAddress, Integer> out = new HashMap<>();

    public HttpAgentCalls(Vertx vertx, TlsFiles tls, AgentLimits limits, LongSupplier clockNs) {
        this(vertx, tls, limits, clockNs, new HashMap<>());
    }

    private HttpAgentCalls(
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
        grants = new GrantBatches(vertx, this::grantOne, this::grantMany);
        WebClientOptions options = new WebClientOptions()
                .setSsl(true)
                .setVerifyHost(true)
                .setTrustOptions(new PemTrustOptions().addCertPath(tls.ca().toString()))
                .setKeyCertOptions(new PemKeyCertOptions()
                        .addCertPath(tls.certificate().toString())
                        .addKeyPath(tls.key().toString()))
                .setConnectTimeout((int) limits.statusMs())
                .setSslHandshakeTimeout(limits.statusMs())
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setFollowRedirects(false)
                .setUserAgent("quorumfence-coordinator");
        // One poll and the capped calls always find a connection: nothing waits in the pool's queue.
        client = WebClient.create(vertx, options, new PoolOptions().setHttp1MaxSize(limits.callsMax() + 2));
    }

    /** Has connections of its own, and uses the networks on which these calls reach the agents. */
    public HttpAgentCalls withOwnConnections() {
        return new HttpAgentCalls(vertx, tls, limits, clockNs, routes);
    }

    private NetworkRoute route(AgentAddress agent) {
        return routes.computeIfAbsent(agent, any -> new NetworkRoute(vertx, agent.addresses(), limits.statusMs() / 4));
    }

    @Override
    public Future<AgentReport> status(AgentAddress agent) {
        long startedNs = clockNs.getAsLong();
        KnownParts.Poll poll =
                parts.computeIfAbsent(agent.cell(), cell -> new KnownParts()).poll(agent.host());
        return route(agent)
                .read(address -> request(agent, address, HttpMethod.GET, "/v1/status", limits.statusMs())
                        .putHeader(StatusParts.HEADER, poll.header())
                        .send())
                .timeout(limits.statusMs(), TimeUnit.MILLISECONDS)
                .transform(result -> Future.succeededFuture(
                        result.succeeded()
                                ? measured(
                                        agent,
                                        Answers.status(agent, result.result(), poll, startedNs, clockNs.getAsLong()))
                                : new AgentReport.Silent(
                                        Answers.trouble(result.cause(), limits.statusMs()),
                                        startedNs,
                                        clockNs.getAsLong())));
    }

    private AgentReport measured(AgentAddress agent, AgentReport report) {
        if (report instanceof AgentReport.Answered answer) {
            rounds.put(
                    agent, rounds.getOrDefault(agent, StorageRound.UNMEASURED).with(answer));
        }
        return report;
    }

    /** After a timeout the gate asks the next agent, whose ballots would then compete with those still under way. */
    private long recordChangeMs(AgentAddress agent) {
        return limits.permitMs()
                + rounds.getOrDefault(agent, StorageRound.UNMEASURED).recordChangeMs();
    }

    @Override
    public Future<HostAnswer> absence(AgentAddress agent, String requestId, VmId vm) {
        var body = new AgentRequests.Absence(requestId, null);
        return call(
                agent,
                "/v1/vms/" + vm + "/absence",
                limits.absenceMs(),
                body,
                response -> Answers.absence(agent, vm, response),
                cause -> cause instanceof AgentBusy
                        ? new HostAnswer.NotAsked(String.valueOf(cause.getMessage()))
                        : new HostAnswer.NoAnswer(Answers.trouble(cause, limits.absenceMs())));
    }

    @Override
    public Future<PermitAnswer> permit(
            AgentAddress agent, String requestId, StartQuestion question, Basis basis, long ttlMs) {
        var body = new AgentRequests.Grant(
                requestId, question.vm(), question.lastHost(), question.destination(), basis(basis), ttlMs);
        return grants.ask(agent, body);
    }

    private Future<PermitAnswer> grantOne(AgentAddress agent, Record body) {
        return permitCall(agent, "/v1/permits", body);
    }

    private Future<List<PermitAnswer>> grantMany(AgentAddress agent, List<AgentRequests.Grant> bodies) {
        var body = new AgentRequests.GrantBatch(
                bodies.stream().map(Messages::toMap).toList());
        return call(
                agent,
                GrantBatches.PATH,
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

    @Override
    public Future<PermitAnswer> end(AgentAddress agent, long permit, String reason, boolean idle) {
        String text = reason.substring(0, Math.min(reason.length(), AgentRequests.REASON_MAX));
        var body = new AgentRequests.End(text, idle ? true : null);
        return permitCall(agent, "/v1/permits/" + permit + "/end", body);
    }

    @Override
    public Future<PermitAnswer> redeem(AgentAddress agent, long permit, VmId vm) {
        return permitCall(agent, "/v1/permits/" + permit + "/redeem", new AgentRequests.Redeem(vm));
    }

    /** Switches one agent's reaction; the answer is one line for people, whether it was done or not. */
    public Future<ReactionAnswer> reaction(AgentAddress agent, boolean on, String by) {
        var body = new AgentRequests.Reaction(on, by);
        return call(
                agent,
                "/v1/reaction",
                limits.permitMs(),
                body,
                response -> ReactionAnswer.of(agent, response),
                cause -> new ReactionAnswer(agent.host(), false, Answers.trouble(cause, limits.permitMs())));
    }

    @Override
    public Future<Optional<String>> siblings(AgentAddress agent, HostId suspect, List<HostId> siblings) {
        return call(
                agent,
                "/v1/hosts/" + suspect + "/siblings",
                limits.permitMs(),
                new AgentRequests.Siblings(suspect, siblings),
                response -> response.statusCode() == 200
                        ? Optional.empty()
                        : Optional.of("it answered " + response.statusCode() + ": "
                                + AgentRefusal.of(response).detail()),
                cause -> Optional.of(Answers.trouble(cause, limits.permitMs())));
    }

    @Override
    public Future<HoldAnswer> hold(AgentAddress agent, long forMs, String by) {
        return call(
                agent,
                "/v1/hold",
                limits.permitMs(),
                new AgentRequests.Hold(forMs, by),
                HoldAnswer::of,
                cause -> HoldAnswer.silent(Answers.trouble(cause, limits.permitMs()), Answers.mayHaveArrived(cause)));
    }

    @Override
    public Future<ReleaseAnswer> release(AgentAddress agent, String by, String why) {
        return call(
                agent,
                "/v1/release",
                limits.permitMs(),
                new AgentRequests.Release(by, why),
                response -> Answers.release(agent, response),
                cause -> new ReleaseAnswer(
                        503,
                        ApiRefusal.AGENT_SILENT.code(),
                        "host " + agent.host() + ": " + Answers.trouble(cause, limits.permitMs())
                                + (Answers.mayHaveArrived(cause) ? "; it may have been released anyway" : "")));
    }

    @Override
    public Future<ConfirmAnswer> confirmDead(AgentAddress agent, OperatorSays word) {
        var body = new AgentRequests.ConfirmDead(
                word.host(), word.counter(), word.bootId(), word.by(), word.why(), word.overridesStorm());
        return tell(agent, "/v1/hosts/" + word.host() + "/confirm-dead", body);
    }

    @Override
    public Future<ConfirmAnswer> fence(AgentAddress agent, HostId host, String by, String why) {
        return tell(agent, "/v1/hosts/" + host + "/fence", new AgentRequests.Fence(host, by, why));
    }

    @Override
    public Future<TrustAnswer> trustDevices(AgentAddress agent, HostId host, String by, String why) {
        return call(
                agent,
                "/v1/hosts/" + host + "/power/trust",
                limits.permitMs(),
                new AgentRequests.DeviceTrust(by, why),
                response -> TrustAnswer.of(agent, response),
                cause -> new TrustAnswer(
                        agent.host(),
                        false,
                        ApiRefusal.AGENT_SILENT.code(),
                        Answers.trouble(cause, limits.permitMs())));
    }

    private Future<ConfirmAnswer> tell(AgentAddress agent, String path, Record body) {
        return call(
                agent,
                path,
                limits.permitMs(),
                body,
                response -> Answers.confirmed(agent, response),
                cause -> new ConfirmAnswer(
                        agent.host(), ApiRefusal.AGENT_SILENT.code(), Answers.trouble(cause, limits.permitMs())));
    }

    @Override
    public Future<ClassAnswer> vmClass(AgentAddress agent, VmId vm, String vmClass, String by, String why) {
        return call(
                agent,
                "/v1/vms/" + vm + "/class",
                recordChangeMs(agent),
                new AgentRequests.VmClass(vmClass, by, why),
                response -> ClassAnswer.of(agent, response),
                cause -> ClassAnswer.no(
                        503,
                        ApiRefusal.AGENT_SILENT.code(),
                        "host " + agent.host() + ": " + Answers.trouble(cause, recordChangeMs(agent))
                                + (Answers.mayHaveArrived(cause) ? "; the change may have been made anyway" : "")));
    }

    @Override
    public Future<PageAnswer> page(AgentAddress agent, String path) {
        return call(
                agent,
                path,
                limits.statusMs(),
                null,
                response -> Answers.page(agent, response),
                cause -> new PageAnswer(agent.host(), Optional.empty(), Answers.trouble(cause, limits.statusMs())));
    }

    @Override
    public Future<MemberAnswer> member(AgentAddress agent, MemberWish wish) {
        return call(
                agent,
                "/v1/members/" + wish.host(),
                recordChangeMs(agent),
                wish.request(),
                response -> MemberAnswer.of(agent, response),
                cause -> MemberAnswer.no(
                        503,
                        ApiRefusal.AGENT_SILENT.code(),
                        "host " + agent.host() + ": " + Answers.trouble(cause, recordChangeMs(agent))
                                + (Answers.mayHaveArrived(cause) ? "; the change may have been made anyway" : "")));
    }

    private Future<PermitAnswer> permitCall(AgentAddress agent, String uri, Record body) {
        return call(
                agent,
                uri,
                recordChangeMs(agent),
                body,
                response -> Answers.permit(agent, uri, response),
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

    /** Posts a body and returns the answer's body; anything but HTTP 200 fails. */
    public Future<byte[]> post(AgentAddress agent, String uri, Record body, long timeoutMs) {
        return send(agent, HttpMethod.POST, uri, timeoutMs, body)
                .compose(response -> response.statusCode() == 200
                        ? Future.succeededFuture(response.body().getBytes())
                        : Future.failedFuture("HTTP " + response.statusCode() + Answers.problemText(response)));
    }
}
