package io.quorumfence.agent.host;

import io.quorumfence.net.LimitedTransport;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;

/** The agent's Vert.x instances. What renews the lease has its own, and everything else shares one. Any thread. */
public final class EventLoops {
    private EventLoops() {}

    /** Made at its first use. */
    private static final class Shared {
        static final Vertx VERTX = Vertx.builder()
                .withTransport(LimitedTransport.create())
                .with(options(2).setUseDaemonThread(true))
                .build();
    }

    /** For the API, calls to peers, webhooks, the cluster manager and timers. It keeps no process alive. */
    public static Vertx shared() {
        return Shared.VERTX;
    }

    /**
     * Without a cache of files from the class path: Vert.x would make its directory in /tmp at once, and an agent on a
     * host whose /tmp is full or read-only could not start. Vert.x never ends a worker, so work that may hang takes a
     * pool of {@link Threads} instead.
     */
    public static VertxOptions options(int eventLoops) {
        return new VertxOptions()
                .setEventLoopPoolSize(eventLoops)
                .setWorkerPoolSize(2)
                .setInternalBlockingPoolSize(2)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false));
    }
}
