package io.quorumfence.coordinator.app;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.api.AccessControl;
import io.quorumfence.coordinator.api.ApiDocument;
import io.quorumfence.coordinator.api.CloudStackApi;
import io.quorumfence.coordinator.api.GateApi;
import io.quorumfence.coordinator.api.HistoryApi;
import io.quorumfence.coordinator.api.LiveFeed;
import io.quorumfence.coordinator.api.NotificationApi;
import io.quorumfence.coordinator.api.PageFiles;
import io.quorumfence.coordinator.api.PermitApi;
import io.quorumfence.coordinator.api.RecoveryApi;
import io.quorumfence.coordinator.api.StatusApi;
import io.quorumfence.coordinator.api.TaskApi;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cloudstack.CloudStackChecks;
import io.quorumfence.coordinator.cloudstack.CloudStackLoops;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.config.TlsCheck;
import io.quorumfence.coordinator.gate.DecisionLog;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.history.HistoryExchange;
import io.quorumfence.coordinator.history.Remembered;
import io.quorumfence.coordinator.notify.NotificationLoop;
import io.quorumfence.coordinator.peers.Peers;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.ConditionMetrics;
import io.quorumfence.coordinator.status.GateMetrics;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Version;
import io.quorumfence.net.LimitedTransport;
import io.quorumfence.net.UploadLimit;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.micrometer.MicrometerMetricsFactory;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running coordinator: the sole place that builds its adapters. Started and closed by one thread, not its loop. */
public final class Coordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);
    private static final long OPEN_LIMIT_MS = 5_000;
    private static final long START_LIMIT_S = 20;
    private static final int HEADER_MAX = 8 * 1024;

    private final Vertx vertx;
    private final History history;
    private final PrometheusMeterRegistry registry;
    private final CoordinatorConfig config;
    private final ApiDocument document = ApiDocument.load();
    private final PageFiles page = new PageFiles();
    private final AccessControl access;
    private final Peers peers;
    private final Map<CellId, NotificationLoop> notifications = new LinkedHashMap<>();
    private volatile int port;

    private Coordinator(CoordinatorConfig config, History history) {
        this.config = config;
        this.history = history;
        registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        vertx = Vertx.builder()
                .with(new VertxOptions().setMetricsOptions(HttpMetrics.options()))
                .withMetrics(new MicrometerMetricsFactory(registry))
                .withTransport(LimitedTransport.create())
                .build();
        Gauge.builder("quorumfence_build_info", () -> 1)
                .description("Always 1; the label names the release")
                .tag("version", Version.NUMBER)
                .register(registry);
        // What it began with: a new file counts from the next start.
        Instant end = TlsCheck.firstExpiry(config);
        Gauge.builder(
                        "quorumfence_certificate_remaining_seconds",
                        () -> Duration.between(Instant.now(), end).toSeconds())
                .description("Until the coordinator's certificate or its CA expires, after which no agent answers")
                .register(registry);
        access = new AccessControl(config.access(), config.listen().isLoopback(), document, history);
        access.peers().revoked().keepIn(Path.of(config.history() + "-revoked-tokens"));
        peers = new Peers(
                vertx,
                TlsCheck.peerAuthorities(config),
                access.peers(),
                config.cells().values().stream().flatMap(List::stream).toList());
        config.receivers().keySet().forEach(cell -> notifications.put(cell, new NotificationLoop(vertx, config, cell)));
        Gauge.builder("quorumfence_access_warnings", () -> access.warnings().size())
                .description("Missing TLS or authentication beyond loopback, and errors in the token file")
                .register(registry);
    }

    /**
     * Starts it; returns once it serves.
     *
     * @param list the file that names the cell's coordinators, which its status then counts
     * @throws io.quorumfence.coordinator.history.HistoryFault if the history cannot be opened
     * @throws CannotListen if the address cannot be served
     */
    public static Coordinator start(CoordinatorConfig config, Optional<Path> list) {
        Messages.prepare();
        ApiJson.prepare();
        int kept = GatePolicy.standard().requestsMax();
        Coordinator coordinator = new Coordinator(config, History.open(config.history(), kept, OPEN_LIMIT_MS));
        try {
            coordinator
                    .vertx
                    .deployVerticle(coordinator.new Main(list))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(START_LIMIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            coordinator.close();
            throw new CannotListen("interrupted at start");
        } catch (ExecutionException | TimeoutException e) {
            coordinator.close();
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CannotListen("cannot serve " + config.listen().address() + " port "
                    + config.listen().port() + ": " + cause.getMessage());
        }
        coordinator.announce();
        return coordinator;
    }

    /** Where the API is served; differs from the configuration when that says 0. */
    public int port() {
        return port;
    }

    /** The gate and its API, on one event loop. */
    private final class Main extends VerticleBase {
        private final Optional<Path> list;
        private @Nullable GateLoop running;

        Main(Optional<Path> list) {
            this.list = list;
        }

        @Override
        public Future<?> stop() {
            if (running != null) {
                running.stop();
            }
            return Future.succeededFuture();
        }

        @Override
        public Future<?> start() {
            // Positive and small: sums of it with any configured span stay far from overflow.
            long startNs = System.nanoTime() - TimeUnit.DAYS.toNanos(1);
            GateState initial = initial(System.nanoTime() - startNs);
            AgentCalls calls = new AgentCalls(vertx, config.tls(), config.limits(), () -> System.nanoTime() - startNs);
            GateLoop gate = new GateLoop(vertx, calls, () -> System.nanoTime() - startNs, initial);
            running = gate;
            gate.listen(history);
            gate.listen(new DecisionLog());
            gate.listen(new GateMetrics(registry, history, gate::state));
            Map<CellId, RecoveryLoop> recovery = RecoveryLoop.startAll(vertx, gate, calls, config, registry);
            CoordinatorWatch others = new CoordinatorWatch(vertx, config.cells(), peers);
            Map<CellId, CloudStackChecks> clouds =
                    CloudStackLoops.startAll(vertx, gate, calls, config, history, registry);
            CellPictures pictures = new CellPictures(
                    gate,
                    recovery,
                    others::of,
                    cell -> clouds.containsKey(cell) ? clouds.get(cell).statuses() : List.of());
            clouds.forEach((cell, cloud) -> pictures.takeRisksFrom(cell, cloud::risks));
            clouds.forEach((cell, cloud) -> pictures.include(cell, cloud::alerts));
            new AlertRelay(gate, calls, pictures).start(vertx);
            notifications.values().forEach(loop -> loop.start(pictures, peers));
            config.cells().keySet().forEach(cell -> ConditionMetrics.bind(registry, pictures, cell));
            GateApi api = new GateApi(vertx, gate, history, registry::scrape, document, pictures);
            Router router = api.router();
            new PermitApi(gate).mount(router);
            new CloudStackApi(gate, clouds).mount(router);
            LiveFeed live = new LiveFeed(vertx, gate, history, access, pictures, peers::others);
            live.mount(router);
            new RecoveryApi(gate, recovery, live::record).mount(router);
            new TaskApi(gate, pictures).mount(router);
            new HistoryExchange(vertx, peers, history, config.cells().keySet(), live::historyChanged).start();
            new HistoryApi(gate, history).mount(router);
            new StatusApi(gate, pictures, history).mount(router);

            new NotificationApi(notifications).mount(router);
            page.mount(router);
            HttpServerOptions options = new HttpServerOptions()
                    .setHost(config.listen().address())
                    .setPort(config.listen().port())
                    .setMaxHeaderSize(HEADER_MAX)
                    // A caller that asks to go over to HTTP/2 in clear text once waited for an answer's body for ever.
                    .setHttp2ClearTextEnabled(false);
            config.access().applyTo(options);
            gate.start(
                    config.cells(),
                    config.polling().rest().toMillis(),
                    config.polling().busy().toMillis());
            return vertx.createHttpServer(options)
                    .requestHandler(new UploadLimit(GateApi.BATCH_MAX, access.protect(vertx, router)))
                    .exceptionHandler(e -> LOG.debug("a connection failed: {}", e.getMessage()))
                    .listen()
                    .onSuccess(server -> {
                        port = server.actualPort();
                        list.ifPresent(others::watch);
                    });
        }
    }

    private GateState initial(long nowNs) {
        Map<CellId, List<HostId>> cells = new LinkedHashMap<>();
        config.cells()
                .forEach((cell, agents) -> cells.put(
                        cell, agents.stream().map(agent -> agent.host()).toList()));
        long wallMs = Clock.systemUTC().millis();
        List<StartRequest> remembered = new ArrayList<>();
        for (Remembered old : history.finalVerdicts()) {
            // The wall clock only dates the permit's expiry, which is a hint for people.
            long agoNs = TimeUnit.MILLISECONDS.toNanos(Math.max(0, wallMs - old.atWallMs()));
            long tookNs = TimeUnit.MILLISECONDS.toNanos(old.tookMs());
            remembered.add(
                    0,
                    StartRequest.remembered(
                            old.id(),
                            old.question(),
                            old.cell(),
                            old.round(),
                            old.verdict(),
                            nowNs - agoNs - tookNs,
                            tookNs));
        }
        GatePolicy policy = GatePolicy.standard()
                .with(config.limits().statusMs(), config.permitTtl().toMillis())
                .with(config.throttle(), config.siblingsRequired());
        return GateState.of(policy, cells, remembered);
    }

    private void announce() {
        LOG.info(
                Version.LINE
                        + " is serving {}://{}:{} for cells {}, history {} with {} sticky answers,"
                        + " polls every {} ({} when busy)",
                config.access().tls() == null ? "http" : "https",
                config.listen().address(),
                port(),
                config.cells().keySet(),
                config.history(),
                history.finalVerdicts().size(),
                DurationText.of(config.polling().rest()),
                DurationText.of(config.polling().busy()));
        access.warnings().forEach(LOG::warn);
    }

    @Override
    public void close() {
        try {
            vertx.close().toCompletionStage().toCompletableFuture().get(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("did not stop in order: {}", e.getMessage());
        }
        history.close();
    }
}
