package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.PeerClient;
import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows one peer's catalog by long polling. */
final class PeerFeed {
    static final String CHANGES = "/v1/recovery/changes";
    static final String DEFINITIONS = "/v1/recovery/definitions";
    static final long WAIT_MS = 4_000;

    private static final Logger LOG = LoggerFactory.getLogger(PeerFeed.class);
    private static final Duration CALL_LIMIT = Duration.ofMillis(2 * WAIT_MS);
    private static final long RETRY_MS = 1_000;
    private static final long BATCH_MS = 100;
    private static final int FETCH_MAX = 200;

    private final Vertx vertx;
    private final PeerClient client;
    private final HostId peer;
    private final Replica replica;
    private final CompletableFuture<Boolean> tried = new CompletableFuture<>();

    private PeerFeed(Vertx vertx, PeerClient client, HostId peer, Replica replica) {
        this.vertx = vertx;
        this.client = client;
        this.peer = peer;
        this.replica = replica;
    }

    /** Completes when each peer's catalog has been fetched once, or that has failed. */
    static CompletableFuture<Void> followAll(Vertx vertx, PeerSettings peers, Replica replica) {
        PeerClient client = peers.client(vertx, Duration.ofMillis(WAIT_MS));

        List<PeerFeed> feeds = peers.doors().keySet().stream()
                .map(peer -> new PeerFeed(vertx, client, peer, replica))
                .toList();
        feeds.forEach(feed -> feed.follow(Cursor.START));
        return CompletableFuture.allOf(feeds.stream().map(feed -> feed.tried).toArray(CompletableFuture<?>[]::new));
    }

    private void follow(Cursor cursor) {
        client.post(peer, CHANGES, cursor, CALL_LIMIT)
                .compose(body ->
                        vertx.executeBlocking(() -> Messages.readResponse(Messages.parse(body), Feed.class), false))
                .compose(feed -> absorb(feed.changes()).map(feed.next()))
                .onComplete(result -> tried.complete(result.succeeded()))
                .onSuccess(next -> vertx.setTimer(BATCH_MS, id -> follow(next)))
                .onFailure(cause -> {
                    LOG.debug("no catalog from {}: {}", peer, cause.getMessage());
                    vertx.setTimer(RETRY_MS, id -> follow(cursor));
                });
    }

    /** An entry is merged only together with its definition. */
    private Future<Catalog.Changes> absorb(Catalog.Changes changes) {
        return vertx.executeBlocking(() -> replica.call(core -> core.catalog().fed(peer, changes)), false)
                .compose(lacking -> fetch(lacking))
                .compose(done -> vertx.executeBlocking(
                        () -> {
                            replica.run(core -> core.fetched(peer, changes));
                            replica.updateMarks();
                            return changes;
                        },
                        false));
    }

    private Future<Void> fetch(List<VmId> vms) {
        if (vms.isEmpty()) {
            return Future.succeededFuture();
        }
        int count = Math.min(FETCH_MAX, vms.size());
        return client.post(peer, DEFINITIONS, new Bundle.Request(vms.subList(0, count)), CALL_LIMIT)
                .compose(body -> vertx.executeBlocking(
                        () -> {
                            Bundle bundle = ReplicaFiles.read(body, Bundle.class);
                            replica.run(core -> core.catalog().merge(bundle));
                            return vms.subList(count, vms.size());
                        },
                        false))
                .compose(rest -> fetch(rest));
    }
}
