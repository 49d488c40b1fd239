package io.quorumfence.agent.vmdisk;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.PeerClient;
import io.quorumfence.agent.shell.LoopOptions;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls other agents about disks. One thread calls it. */
final class DiskPeers {
    static final String QUESTION = "/v1/peer/disks";
    static final String TURN = "/v1/peer/turn";
    static final String REPORT = "/v1/peer/vms";

    private static final Logger LOG = LoggerFactory.getLogger(DiskPeers.class);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

    private final PeerSettings peers;
    private final Executor threads;
    private @Nullable PeerClient client;

    DiskPeers(PeerSettings peers, Executor threads) {
        this.peers = peers;
        this.threads = threads;
    }

    /** A call that fails has no answer. An older agent answers 404. */
    <T extends Record> void call(HostId peer, String path, Record body, Class<T> type, Consumer<T> answered) {
        client().post(peer, path, body, CALL_LIMIT)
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
    private PeerClient client() {
        if (client == null) {
            client = peers.client(Vertx.vertx(LoopOptions.small()), CALL_LIMIT);
        }
        return client;
    }
}
