package io.quorumfence.agent.daemon;

import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.peer.datagram.PeerDatagrams;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocket;
import java.util.concurrent.CompletableFuture;

/**
 * The Vert.x that the lease has to itself, so that no TLS handshake or large answer delays a renewal. One event loop
 * steps the fencing core, and the other carries the datagrams.
 */
final class LeaseLoops {
    private final Vertx vertx = Vertx.vertx(EventLoops.options(2));
    final Context datagrams;
    private volatile boolean started;

    /** Vert.x hands out its loops in turn. The calling thread keeps the first, so what it starts runs on the core's. */
    LeaseLoops() {
        vertx.getOrCreateContext();
        CompletableFuture<Context> second = new CompletableFuture<>();
        vertx.deployVerticle((Deployable) own -> Future.succeededFuture(second.complete(own)));
        datagrams = second.join();
    }

    Vertx vertx() {
        return vertx;
    }

    /** Loads the classes of a socket while the stand-in still renews. On a busy host that takes seconds. */
    void warmUp() {
        DatagramSocket socket = vertx.createDatagramSocket();
        socket.listen(0, "127.0.0.1").eventually(socket::close).otherwiseEmpty().await();
    }

    void start(PeerDatagrams sockets) {
        datagrams.runOnContext(ignored -> sockets.deploy(datagrams).onComplete(any -> started = true));
    }

    /** Runs the task on the datagrams' loop, unless that is still opening its sockets. */
    void afterDatagrams(Runnable task) {
        if (started) {
            datagrams.runOnContext(ignored -> task.run());
        }
    }
}
