package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.shell.LoopOptions;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows one peer's catalog by long polling, and moves to the next network plane when a call fails. */
final class PeerFeed {
    static final String CHANGES = "/v1/recovery/changes";
    static final String DEFINITIONS = "/v1/recovery/definitions";
    static final long WAIT_MS = 4_000;

    private static final Logger LOG = LoggerFactory.getLogger(PeerFeed.class);
    private static final long CALL_MS = 2 * WAIT_MS;
    private static final long RETRY_MS = 1_000;
    private static final long BATCH_MS = 100;
    private static final int FETCH_MAX = 200;

    private final Vertx vertx;
    private final WebClient client;
    private final HostId peer;
    private final List<SocketAddress> addresses;
    private final Replica replica;
    private final CompletableFuture<Boolean> tried = new CompletableFuture<>();

    private PeerFeed(Vertx vertx, WebClient client, HostId peer, List<SocketAddress> addresses, Replica replica) {
        this.vertx = vertx;
        this.client = client;
        this.peer = peer;
        this.addresses = addresses;
        this.replica = replica;
    }

    /**
     * Uses a Vert.x of its own, so that a large catalog never delays a heartbeat.
     *
     * @return completes when each peer's catalog has been fetched once, or that has failed
     */
    static CompletableFuture<Void> followAll(PeerSettings peers, Replica replica) {
        Vertx vertx = Vertx.vertx(LoopOptions.small());
        WebClient client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setSsl(true)
                        .setTrustOptions(peers.tls().trust())
                        .setKeyCertOptions(peers.tls().identity())
                        .setFollowRedirects(false)
                        .setConnectTimeout((int) WAIT_MS));
        List<PeerFeed> feeds = peers.doors().entrySet().stream()
                .map(peer -> new PeerFeed(
                        vertx,
                        client,
                        peer.getKey(),
                        peer.getValue().stream()
                                .map(door -> SocketAddress.inetSocketAddress(peers.port(), door.address()))
                                .toList(),
                        replica))
                .toList();
        feeds.forEach(feed -> feed.follow(Cursor.START, 0));
        return CompletableFuture.allOf(feeds.stream().map(feed -> feed.tried).toArray(CompletableFuture<?>[]::new));
    }

    private void follow(Cursor cursor, int plane) {
        post(plane, CHANGES, cursor)
                .compose(body ->
                        vertx.executeBlocking(() -> Messages.readResponse(Messages.parse(body), Feed.class), false))
                .compose(feed -> absorb(plane, feed.changes()).map(feed.next()))
                .onComplete(result -> tried.complete(result.succeeded()))
                .onSuccess(next -> vertx.setTimer(BATCH_MS, id -> follow(next, plane)))
                .onFailure(cause -> {
                    LOG.debug("no catalog from {}: {}", peer, cause.getMessage());
                    vertx.setTimer(RETRY_MS, id -> follow(cursor, (plane + 1) % addresses.size()));
                });
    }

    /** An entry is merged only together with its definition. */
    private Future<Catalog.Changes> absorb(int plane, Catalog.Changes changes) {
        return vertx.executeBlocking(() -> replica.call(core -> core.catalog().fed(peer, changes)), false)
                .compose(lacking -> fetch(plane, lacking))
                .compose(done -> vertx.executeBlocking(
                        () -> {
                            replica.run(core -> core.fetched(peer, changes));
                            replica.updateMarks();
                            return changes;
                        },
                        false));
    }

    private Future<Void> fetch(int plane, List<VmId> vms) {
        if (vms.isEmpty()) {
            return Future.succeededFuture();
        }
        int count = Math.min(FETCH_MAX, vms.size());
        return post(plane, DEFINITIONS, new Bundle.Request(vms.subList(0, count)))
                .compose(body -> vertx.executeBlocking(
                        () -> {
                            Bundle bundle = ReplicaFiles.read(body, Bundle.class);
                            replica.run(core -> core.catalog().merge(bundle));
                            return vms.subList(count, vms.size());
                        },
                        false))
                .compose(rest -> fetch(plane, rest));
    }

    private Future<byte[]> post(int plane, String path, Record body) {
        SocketAddress address = addresses.get(plane);
        return client.request(HttpMethod.POST, address, address.port(), peer.value(), path)
                .timeout(CALL_MS)
                .sendJson(Messages.toMap(body))
                .timeout(CALL_MS, TimeUnit.MILLISECONDS)
                .compose(response -> response.statusCode() == 200
                        ? Future.succeededFuture(response.body().getBytes())
                        : Future.failedFuture("HTTP " + response.statusCode()));
    }
}
