package io.quorumfence.bench;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.watch.Timeline;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How fast the gate refuses: each connection asks again and again to start a VM that its living host still runs. */
@Command(
        name = "gate",
        description = "Start requests a second, and their latency, for a VM whose host is alive.",
        mixinStandardHelpOptions = true)
final class GateRateBench implements Callable<Integer> {
    private static final long ANSWER_MS = 20_000;

    @Option(names = "--connections", defaultValue = "32", description = "Default ${DEFAULT-VALUE}")
    private int connections;

    /** On two cores the optimising compiler takes one for most of the first minute. */
    @Option(names = "--settle", defaultValue = "60", description = "Seconds of load before; default ${DEFAULT-VALUE}")
    private int settle;

    @Option(names = "--seconds", defaultValue = "20", description = "Seconds measured; default ${DEFAULT-VALUE}")
    private int seconds;

    @Override
    public Integer call() {
        if (connections < 1 || connections > 1000 || seconds < 1) {
            throw new IllegalArgumentException("--connections must be from 1 to 1000, and --seconds at least 1");
        }
        LabPlan plan = LabPlan.ordinary(Labs.freshId(), 3, 3, Profile.NORMAL);
        Vertx vertx = Vertx.vertx();
        Checkout checkout = Checkout.find().withPackagedJvm();
        try (LiveCell cell = LiveCell.boot(plan, checkout, new Timeline(), System.err::println)) {
            cell.awaitJoined();
            cell.lab().letIdle(Set.of("v1"));
            cell.startFirst(Map.of("v1", "h1"));
            cell.stopWatching();
            Load load = new Load(
                    vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(connections)),
                    cell.lab().coordinator(1),
                    plan.uuidOf("v1"));
            load.run(connections, settle);
            List<Long> coordinator = List.of(cell.lab().coordinators().pid(1).orElseThrow());
            Procs before = Procs.of(coordinator, "java");
            long beganNs = System.nanoTime();
            Queue<Double> millis = load.run(connections, seconds);
            Duration took = Duration.ofNanos(System.nanoTime() - beganNs);
            print(millis, took, Procs.of(coordinator, "java").since(before), load.historyLost());
        } finally {
            vertx.close().await();
        }
        return 0;
    }

    private void print(Queue<Double> millis, Duration took, Procs coordinator, long historyLost) {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "gate");
        figures.put("connections", connections);
        figures.put("requests", millis.size());
        figures.put("perSecond", Math.round(millis.size() * 1000.0 / took.toMillis()));
        figures.put("medianMs", Figures.round(Figures.median(millis)));
        figures.put("p99Ms", Figures.round(Figures.percentile(millis, 99)));
        figures.put(
                "coordinatorCpuMsEach",
                Figures.round(coordinator.cpuTicks() * 1000 / Procs.TICKS_PER_SECOND / millis.size()));
        figures.put("historyLost", historyLost);
        figures.put("loadAverage", Figures.load());
        Figures.print(figures);
    }

    /** Every request has an id of its own, so the gate judges each one anew. */
    private record Load(HttpClient client, URI gate, String vm) {
        /** Blocks for that long; returns each request's latency in milliseconds. */
        Queue<Double> run(int connections, int seconds) {
            long endNs = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            Queue<Double> millis = new ConcurrentLinkedQueue<>();
            try {
                Future.all(IntStream.range(0, connections)
                                .mapToObj(n -> {
                                    Promise<Void> done = Promise.promise();
                                    askUntil(endNs, millis, done);
                                    return done.future();
                                })
                                .toList())
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join();
            } catch (CompletionException e) {
                throw new LabException("a start request failed: " + e.getMessage(), e);
            }
            return millis;
        }

        /** Decisions that the coordinator's history could not keep up with. */
        long historyLost() {
            return client.request(HttpMethod.GET, gate.getPort(), gate.getHost(), "/metrics")
                    .compose(request -> request.idleTimeout(ANSWER_MS).send().compose(response -> response.body()))
                    .await()
                    .toString()
                    .lines()
                    .filter(line -> !line.startsWith("#") && line.contains("history_lost"))
                    .mapToLong(line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ')))))
                    .findFirst()
                    .orElseThrow(() -> new LabException("the coordinator's metrics lack history_lost"));
        }

        private void askUntil(long endNs, Queue<Double> millis, Promise<Void> done) {
            long askedNs = System.nanoTime();
            if (askedNs >= endNs) {
                done.complete();
                return;
            }
            JsonObject body = JsonObject.of(
                    "requestId", UUID.randomUUID().toString(), "vm", vm, "lastHost", "h1", "destination", "h2");
            client.request(HttpMethod.POST, gate.getPort(), gate.getHost(), "/v1/start-requests")
                    .compose(request -> request.idleTimeout(ANSWER_MS)
                            .putHeader("Content-Type", "application/json")
                            .send(body.toBuffer())
                            .compose(response -> response.body()))
                    .onFailure(done::fail)
                    .onSuccess(answer -> {
                        if (answer.toString().contains("\"host-alive\"")) {
                            millis.add((System.nanoTime() - askedNs) / 1e6);
                            askUntil(endNs, millis, done);
                        } else {
                            done.fail("expected the refusal host-alive, got " + answer);
                        }
                    });
        }
    }
}
