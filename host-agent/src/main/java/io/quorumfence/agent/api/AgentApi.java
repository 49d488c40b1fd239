package io.quorumfence.agent.api;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.net.CipherSuites;
import io.quorumfence.net.UploadLimit;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's HTTP over mutual TLS, one server for each of the host's addresses. A question for the fencing core
 * becomes an observation, and is answered when the core replies or at its deadline. The read-only pages and the
 * {@link ApiCall} routes of other features do not pass through the core. Decides nothing.
 *
 * <p>A port that is taken is tried again every {@value #BIND_RETRY_MS} ms, and the agent goes on meanwhile. That is
 * enough to follow a half-dead predecessor: no storage is open in its process, so nothing in the kernel can keep it
 * (and its ports) alive once it was killed. Ports are not shared with it ({@code SO_REUSEPORT}), or it would still be
 * given requests.
 *
 * <p>All state belongs to the event loop it is deployed on; {@link #accept} may be called from any thread and never
 * blocks.
 */
public final class AgentApi implements Deployable {
    private static final Logger LOG = LoggerFactory.getLogger(AgentApi.class);
    private static final long BIND_RETRY_MS = 200;
    /** Outlasts the core's own wait for a record change, even if the measured operation was a single request. */
    private static final int GATE_OPERATIONS = 64;

    private static final long GATE_EXTRA_MAX_MS = 480_000;
    /** Longer than any gate call, whose connection is idle while it waits. */
    private static final int IDLE_SECONDS = 600;

    private static final int HANDSHAKE_SECONDS = 5;

    private final ApiSettings settings;
    private final ApiSources sources;
    private final LongSupplier storageLatencyMs;
    private final Consumer<Observation> inbox;
    private final List<String> cipherSuites = CipherSuites.cheapestFirst();
    private final List<HttpServer> servers = new ArrayList<>();
    private final Map<String, String> complaints = new HashMap<>();

    private final ReplyRouter replies;
    private boolean closing;
    private volatile @Nullable StatusFeed status;

    /**
     * @param inbox takes observations on the event loop; must not block
     * @param storageLatencyMs lets gate calls wait longer on slow storage; must not block
     */
    public AgentApi(
            ApiSettings settings,
            ApiSources sources,
            Consumer<Observation> inbox,
            LongSupplier storageLatencyMs,
            ReplyRouter replies) {
        this.replies = replies;
        this.storageLatencyMs = storageLatencyMs;
        this.settings = settings;
        this.sources = sources;
        this.inbox = inbox;
    }

    /** Starts to bind, and does not wait for it. */
    @Override
    public Future<?> deploy(Context own) {
        Vertx vertx = own.owner();
        Waiting waiting = new Waiting(own, inbox, replies);
        StatusFeed feed = new StatusFeed(own, Threads.queueing("api-status", 1), new TaggedStatus(sources.status()));
        status = feed;
        Router router = new Routes(vertx, settings, sources, waiting, feed, this::gateDeadline).router();
        settings.addresses().forEach(address -> bind(vertx, router, address));
        return Future.succeededFuture();
    }

    /** Pushes the status to the callers that wait for it, if it has changed. Any thread; does not block. */
    public void statusMayHaveChanged() {
        StatusFeed feed = status;
        if (feed != null) {
            feed.changed();
        }
    }

    private Duration gateDeadline() {
        return settings.gateDeadline()
                .plusMillis(Math.min(GATE_EXTRA_MAX_MS, GATE_OPERATIONS * storageLatencyMs.getAsLong()));
    }

    @Override
    public Future<?> undeploy(Context own) {
        closing = true;
        return Future.join(servers.stream().map(HttpServer::close).toList());
    }

    private void bind(Vertx vertx, Router router, String address) {
        if (closing) {
            return;
        }
        vertx.executeBlocking(() -> requireFree(address), false)
                .compose(free -> vertx.createHttpServer(options())
                        .requestHandler(new UploadLimit(Routes.BODY_MAX + PeerMessages.RECORD_MAX, router))
                        // A caller that TLS turns away is the caller's matter; a port scan must not fill the log.
                        .exceptionHandler(e -> LOG.debug("a connection to {} ended: {}", address, e.getMessage()))
                        .listen(settings.port(), address))
                .onSuccess(server -> bound(vertx, address, server))
                .onFailure(e -> {
                    complain(address, String.valueOf(e.getMessage()));
                    vertx.setTimer(BIND_RETRY_MS, ignored -> bind(vertx, router, address));
                });
    }

    /**
     * A server loads its TLS keys before it binds, which is costly. Repeated at the agent's priority, that would starve
     * the VMs, and a boot that has yet to set the address.
     */
    private SocketAddress requireFree(String address) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address, settings.port()));
            return probe.getLocalSocketAddress();
        }
    }

    private void bound(Vertx vertx, String address, HttpServer server) {
        if (closing) {
            server.close();
            return;
        }
        servers.add(server);
        LOG.info("HTTP on {}:{}", address, server.actualPort());
        if (servers.size() == 1) {
            // Not earlier, where it would compete with the first heartbeat.
            vertx.executeBlocking(Executors.callable(Messages::prepare), false)
                    .onFailure(e -> LOG.error("the message types cannot be prepared", e));
        }
    }

    /** One line for each new reason, not one for each attempt. */
    private void complain(String address, String reason) {
        if (!reason.equals(complaints.put(address, reason))) {
            LOG.warn(
                    "cannot serve HTTP on {}:{}: {}; retrying every {} ms",
                    address,
                    settings.port(),
                    reason,
                    BIND_RETRY_MS);
        }
    }

    private HttpServerOptions options() {
        HttpServerOptions options = new HttpServerOptions()
                .setSsl(true)
                .setUseAlpn(false)
                .setKeyCertOptions(settings.tls().identity())
                .setTrustOptions(settings.tls().trust())
                .setClientAuth(ClientAuth.REQUIRED)
                .setEnabledSecureTransportProtocols(TlsFiles.PROTOCOLS)
                // Signatures of a handshake take milliseconds each: not on the loop.
                .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true))
                .setSslHandshakeTimeout(HANDSHAKE_SECONDS)
                .setIdleTimeout(IDLE_SECONDS)
                .setReuseAddress(true)
                .setReusePort(false);
        cipherSuites.forEach(options::addEnabledCipherSuite);
        return options;
    }
}
