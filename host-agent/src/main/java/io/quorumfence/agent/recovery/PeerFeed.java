package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.shell.LoopOptions;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.util.List;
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

    private PeerFeed(Vertx vertx, WebClient client, HostId peer, List<SocketAddress> addresses, Replica replica) {
        this.vertx = vertx;
        this.client = client;
        this.peer = peer;
        this.addresses = addresses;
        this.replica = replica;
    }

    /** Uses a Vert.x of its own, so that a large catalog never delays a heartbeat. */
    static void followAll(PeerSettings peers, Replica replica) {
        Vertx vertx = Vertx.vertx(LoopOptions.small());
        WebClient client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setSsl(true)
                        .setTrustOptions(peers.tls().trust())
                        .setKeyCertOptions(peers.tls().identity())
                        .setFollowRedirects(false)
                        .setConnectTimeout((int) WAIT_MS));
        peers.doors()
                .forEach((peer, doors) -> new PeerFeed(
                                vertx,
                                client,
                                peer,
                                doors.stream()
                                        .map(door -> SocketAddress.inetSocketAddress(peers.port(), door.address()))
                                        .toList(),
                                replica)
                        .follow(Cursor.START, 0));
    }

    private void follow(Cursor cursor, int plane) {
        post(plane, CHANGES, cursor)
                .compose(body ->
                        vertx.executeBlocking(() -> Messages.readResponse(Messages.parse(body), Feed.class), false))
                .compose(feed -> vertx.executeBlocking(() -> absorb(feed.changes()), false)
                        .compose(lacking -> fetch(plane, lacking))
                        .map(feed.next()))
                .onSuccess(next -> vertx.setTimer(BATCH_MS, id -> follow(next, plane)))
                .onFailure(cause -> {
                    LOG.debug("no catalog from {}: {}", peer, cause.getMessage());
                    vertx.setTimer(RETRY_MS, id -> follow(cursor, (plane + 1) % addresses.size()));
                });
    }

    /** Returns the VMs to fetch: an entry is merged only together with its definition. */
    private List<VmId> absorb(Catalog.Changes changes) {
        List<Bundle.Vm> stopped = changes.vms().stream()
                .filter(entry -> entry.state() == VmEntry.State.STOPPED)
                .map(entry -> new Bundle.Vm(entry, null))
                .toList();
        replica.merge(new Bundle(stopped, changes.policies(), changes.drains()));
        return changes.vms().stream().filter(replica::lacks).map(VmEntry::vm).toList();
    }

    private Future<Void> fetch(int plane, List<VmId> vms) {
        if (vms.isEmpty()) {
            return Future.succeededFuture();
        }
        int count = Math.min(FETCH_MAX, vms.size());
        return post(plane, DEFINITIONS, new Bundle.Request(vms.subList(0, count)))
                .compose(body -> vertx.executeBlocking(
                        () -> {
                            replica.merge(Bundle.read(body));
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
