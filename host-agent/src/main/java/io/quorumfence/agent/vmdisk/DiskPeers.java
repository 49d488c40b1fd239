package io.quorumfence.agent.vmdisk;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.shell.LoopOptions;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls other agents about disks, and moves to a peer's next network plane when a call fails. One thread calls it. */
final class DiskPeers {
    static final String QUESTION = "/v1/peer/disks";
    static final String REPORT = "/v1/peer/vms";

    private static final Logger LOG = LoggerFactory.getLogger(DiskPeers.class);
    private static final int CALL_MS = 3_000;

    private final PeerSettings peers;
    private final Executor threads;
    private final Map<HostId, Integer> planes = new ConcurrentHashMap<>();
    private @Nullable WebClient client;

    DiskPeers(PeerSettings peers, Executor threads) {
        this.peers = peers;
        this.threads = threads;
    }

    /** A call that fails has no answer. An older agent answers 404. */
    <T extends Record> void call(HostId peer, String path, Record body, Class<T> type, Consumer<T> answered) {
        List<PeerSettings.Door> doors = peers.doors().getOrDefault(peer, List.of());
        if (doors.isEmpty()) {
            return;
        }
        int plane = planes.getOrDefault(peer, 0);
        SocketAddress address =
                SocketAddress.inetSocketAddress(peers.port(), doors.get(plane).address());
        client().request(HttpMethod.POST, address, address.port(), peer.value(), path)
                .timeout(CALL_MS)
                .sendJson(Messages.toMap(body))
                .timeout(CALL_MS, TimeUnit.MILLISECONDS)
                .onFailure(cause -> planes.put(peer, (plane + 1) % doors.size()))
                .compose(response -> response.statusCode() == 200
                        ? Future.succeededFuture(response.body().getBytes())
                        : Future.<byte[]>failedFuture("HTTP " + response.statusCode()))
                .onSuccess(answer -> threads.execute(() -> read(peer, answer, type, answered)))
                .onFailure(cause -> LOG.debug("No answer to {}. peer={} cause={}", path, peer, cause.getMessage()));
    }

    private static <T extends Record> void read(HostId peer, byte[] answer, Class<T> type, Consumer<T> answered) {
        try {
            answered.accept(Messages.readResponse(Messages.parse(answer), type));
        } catch (InvalidMessage e) {
            LOG.debug("Cannot read an answer about disks. peer={} cause={}", peer, e.getMessage());
        }
    }

    /** Made at the first trouble, on a Vert.x of its own, so that these calls never delay a heartbeat. */
    private WebClient client() {
        if (client == null) {
            client = WebClient.create(
                    Vertx.vertx(LoopOptions.small()),
                    new WebClientOptions()
                            .setSsl(true)
                            .setTrustOptions(peers.tls().trust())
                            .setKeyCertOptions(peers.tls().identity())
                            .setFollowRedirects(false)
                            .setConnectTimeout(CALL_MS));
        }
        return client;
    }
}
