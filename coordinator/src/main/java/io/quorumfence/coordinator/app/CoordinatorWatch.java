package io.quorumfence.coordinator.app;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.config.CoordinatorList;
import io.quorumfence.coordinator.peers.Peers;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.CellId;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the coordinators in the host's list whether they run, for the status alone: no decision rests on it. The list is
 * read again for each round. Runs on the gate's loop; {@link #of} is for any thread.
 */
final class CoordinatorWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorWatch.class);
    private static final long PAUSE_MS = 2_000;
    /** While all coordinators name their tokens, their health is asked for only once in so many rounds. */
    private static final int CALM_ROUNDS = 4;

    private static final int LIMIT_MS = 5_000;

    private final Vertx vertx;
    private final Map<CellId, List<AgentAddress>> cells;
    private final Peers peers;
    private final WebClient client;
    private volatile List<Answer> answers = List.of();
    private long rounds;

    /** @param cells those of which it hears an agent */
    private record Answer(URI address, List<String> cells) {}

    CoordinatorWatch(Vertx vertx, Map<CellId, List<AgentAddress>> cells, Peers peers) {
        this.peers = peers;
        this.vertx = vertx;
        this.cells = cells;
        // The page is public and the request carries nothing, so any certificate will do, an operator's own too.
        client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setTrustAll(true)
                        .setVerifyHost(false)
                        .setFollowRedirects(false)
                        .setConnectTimeout(LIMIT_MS));
    }

    void watch(Path list) {
        boolean isDue = rounds++ % CALM_ROUNDS == 0;
        vertx.executeBlocking(() -> read(list), false)
                .compose(addresses -> {
                    boolean isCalm = !isDue && areAllServing(addresses);
                    Future<Boolean> identified = peers.update(addresses, !isCalm);
                    return isCalm
                            ? identified.compose(all -> all ? Future.succeededFuture(answers) : askAll(addresses))
                            : askAll(addresses).eventually(() -> identified);
                })
                .onComplete(round -> {
                    answers = round.succeeded() ? round.result() : List.of();
                    vertx.setTimer(PAUSE_MS, timer -> watch(list));
                });
    }

    private boolean areAllServing(List<URI> addresses) {
        return answers.stream().map(Answer::address).toList().equals(addresses)
                && answers.stream().noneMatch(answer -> answer.cells.isEmpty());
    }

    private Future<List<Answer>> askAll(List<URI> addresses) {
        return Future.all(addresses.stream().map(this::ask).toList()).map(all -> List.copyOf(all.<Answer>list()));
    }

    CoordinatorCensus of(CellId cell) {
        return new CoordinatorCensus(answers.stream()
                .map(answer -> {
                    String machine = CoordinatorList.machine(answer.address);
                    Optional<String> host = cells.getOrDefault(cell, List.of()).stream()
                            .filter(agent -> agent.isNamed(machine))
                            .map(agent -> agent.host().value())
                            .findFirst();
                    return new CoordinatorCensus.Entry(
                            host.orElse(machine), host.isPresent(), answer.cells.contains(cell.value()));
                })
                .toList());
    }

    private static List<URI> read(Path list) {
        try {
            return Files.exists(list) ? CoordinatorList.addresses(SmallFile.text(list)) : List.of();
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("no coordinators are counted, because {} cannot be read: {}", list, e.getMessage());
            return List.of();
        }
    }

    private Future<Answer> ask(URI address) {
        return peers.getPublic(client, address, "/health")
                .map(CoordinatorWatch::served)
                .otherwise(List.of())
                .map(served -> new Answer(address, served));
    }

    private static List<String> served(JsonObject health) {
        return health.getJsonArray("cells").stream()
                .map(JsonObject.class::cast)
                .filter(cell -> cell.getLong("answering") > 0)
                .map(cell -> cell.getString("cell"))
                .toList();
    }
}
