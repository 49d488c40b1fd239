package io.quorumfence.agent.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.NodeContext;
import io.quorumfence.agent.api.MemberTls;
import io.quorumfence.agent.shell.LoopOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.UUID;

/** A Hazelcast member that has joined, and the clustered Vert.x on it. Joining and leaving block. */
record ClusterNode(Vertx vertx, HazelcastInstance hazelcast, ClusterLocks locks) {
    /** The cluster manager requires it of a member that it has not started itself. */
    private static final String NODE_ID = "__vertx.nodeId";

    /** Leaves nothing running when it fails. */
    static ClusterNode join(ClusterSettings settings, Optional<MemberTls> tls) throws GeneralSecurityException {
        HazelcastInstance hazelcast = member(HazelcastConfig.of(settings), tls);
        boolean joined = false;
        try {
            ClusterLocks locks = HazelcastLocks.of(hazelcast);
            VertxOptions options = LoopOptions.small();
            options.getEventBusOptions()
                    .setHost(InetAddress.getLoopbackAddress().getHostAddress());
            Vertx vertx = Vertx.builder()
                    .with(options)
                    .withTransport(new UnboundTransport())
                    .withClusterManager(new HazelcastClusterManager(hazelcast))
                    .buildClustered()
                    .await();
            joined = true;
            return new ClusterNode(vertx, hazelcast, locks);
        } finally {
            if (!joined) {
                hazelcast.getLifecycleService().terminate();
            }
        }
    }

    static HazelcastInstance member(Config config, Optional<MemberTls> tls) throws GeneralSecurityException {
        config.getMemberAttributeConfig()
                .setAttribute(NODE_ID, UUID.randomUUID().toString());
        NodeContext context = tls.isPresent() ? new TlsNodeContext(tls.get()) : new DefaultNodeContext();
        return HazelcastInstanceFactory.newHazelcastInstance(config, null, context);
    }

    boolean isRunning() {
        return hazelcast.getLifecycleService().isRunning();
    }

    void leave() {
        // Closing fails where Hazelcast has already stopped, and still ends the threads.
        vertx.close().otherwiseEmpty().await();
        hazelcast.shutdown();
    }
}
