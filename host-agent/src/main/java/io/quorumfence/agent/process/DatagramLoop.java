package io.quorumfence.agent.process;

import io.quorumfence.agent.probe.net.PeerDatagrams;
import io.quorumfence.agent.shell.LoopOptions;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocket;

/** An event loop for the datagrams alone, so that no TLS set-up or handshake delays a renewal of the lease. */
final class DatagramLoop {
    private final Vertx vertx = Vertx.vertx(LoopOptions.small());
    private final Context context = vertx.getOrCreateContext();
    private volatile boolean started;

    /** Loads the classes of a socket while the stand-in still renews. On a busy host that takes seconds. */
    void warmUp() {
        DatagramSocket socket = vertx.createDatagramSocket();
        socket.listen(0, "127.0.0.1").eventually(socket::close).otherwiseEmpty().await();
    }

    void start(PeerDatagrams datagrams) {
        vertx.deployVerticle(datagrams).onComplete(any -> started = true);
    }

    /** Runs the task on this loop, unless it is still opening its sockets. */
    void ifStarted(Runnable task) {
        if (started) {
            context.runOnContext(ignored -> task.run());
        }
    }
}
