package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.peers.Peers;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the other coordinators' events into this history, with those that they have copied themselves. One living
 * coordinator that has an event is therefore enough. Belongs to the gate's loop.
 */
public final class HistoryExchange {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryExchange.class);
    private static final long PERIOD_MS = 1_000;

    private final Vertx vertx;
    private final Peers peers;
    private final History history;
    private final Set<String> cells;
    private final Runnable changed;
    private final Set<URI> busy = new HashSet<>();

    /** @param cells reports of other cells are not kept */
    public HistoryExchange(Vertx vertx, Peers peers, History history, Set<CellId> cells, Runnable changed) {
        this.vertx = vertx;
        this.peers = peers;
        this.history = history;
        this.cells = cells.stream().map(CellId::value).collect(Collectors.toSet());
        this.changed = changed;
    }

    public void start() {
        vertx.setPeriodic(
                PERIOD_MS, timer -> peers.others().stream().filter(busy::add).forEach(peer -> copy(peer, null)));
    }

    /** Continues while the stored cursor advances, which it does not at the end or on a full disk. */
    private void copy(URI peer, @Nullable String previous) {
        Future.fromCompletionStage(history.cursor(peer).toCompletionStage(), vertx.getOrCreateContext())
                .compose(cursor -> cursor.equals(previous)
                        ? Future.succeededFuture(cursor)
                        : page(peer, cursor, previous == null).map(cursor))
                .onFailure(cause -> LOG.debug("no reports from {}: {}", peer, cause.getMessage()))
                .onComplete(read -> {
                    if (read.succeeded() && !read.result().equals(previous)) {
                        copy(peer, read.result());
                    } else {
                        busy.remove(peer);
                    }
                });
    }

    private Future<?> page(URI peer, String cursor, boolean waits) {
        String path = "/v1/peer/reports?after=" + URLEncoder.encode(cursor, StandardCharsets.UTF_8);
        return (waits ? peers.await(peer, path) : peers.get(peer, path))
                .compose(json ->
                        vertx.executeBlocking(() -> ofOwnCells(ApiReader.read(json, Peer.Reports.class)), false))
                .andThen(page -> {
                    if (page.succeeded() && !page.result().next().equals(cursor)) {
                        history.copy(peer, page.result());
                        changed.run();
                    }
                });
    }

    private Peer.Reports ofOwnCells(Peer.Reports page) {
        return new Peer.Reports(
                page.reports().stream()
                        .filter(report -> cells.contains(report.cell()))
                        .toList(),
                page.next());
    }
}
