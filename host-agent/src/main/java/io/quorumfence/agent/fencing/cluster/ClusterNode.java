package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.NodeContext;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.peer.MemberTls;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.UUID;

/**
 * The joined Hazelcast member from which {@link CellCluster} gets the fencing locks, and its cluster manager on the
 * shared Vert.x. That Vert.x is not clustered itself: it would wait for Hazelcast at its start, and open a port for its
 * event bus. Joining and leaving block.
 */
record ClusterNode(HazelcastClusterManager manager, String deployment, ClusterLocks locks) {
    /** The cluster manager requires it of a member that it has not started itself. */
    private static final String NODE_ID = "__vertx.nodeId";

    private record Membership(HazelcastClusterManager manager) implements Deployable {
        @Override
        public Future<?> deploy(Context context) {
            manager.init(context.owner());
            manager.registrationListener(new RegistrationListener() {}); // no event bus, but the manager calls it
            return Future.<Void>future(manager::join).onSuccess(joined -> describeSelf());
        }

        /** The manager publishes this again whenever a member leaves, and logs an error without it. */
        private void describeSelf() {
            Address own =
                    manager.getHazelcastInstance().getCluster().getLocalMember().getAddress();
            manager.setNodeInfo(new NodeInfo(own.getHost(), own.getPort(), null), (done, failure) -> {});
        }

        @Override
        public Future<?> undeploy(Context context) {
            return Future.<Void>future(manager::leave);
        }
    }

    /** Leaves nothing running when it fails. */
    static ClusterNode join(ClusterSettings settings, Optional<MemberTls> tls) throws GeneralSecurityException {
        HazelcastInstance hazelcast = member(HazelcastConfig.of(settings), tls);
        boolean joined = false;
        try {
            ClusterLocks locks = HazelcastLocks.of(hazelcast);
            HazelcastClusterManager manager = new HazelcastClusterManager(hazelcast);
            // With a worker of its own, which a hung Hazelcast may keep.
            String deployment = EventLoops.shared()
                    .deployVerticle(
                            new Membership(manager),
                            new DeploymentOptions()
                                    .setWorkerPoolName("qf-cluster")
                                    .setWorkerPoolSize(1))
                    .await();
            joined = true;
            return new ClusterNode(manager, deployment, locks);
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

    HazelcastInstance hazelcast() {
        return manager.getHazelcastInstance();
    }

    boolean isRunning() {
        return hazelcast().getLifecycleService().isRunning();
    }

    void leave() {
        // This fails where Hazelcast has already stopped.
        EventLoops.shared().undeploy(deployment).otherwiseEmpty().await();
        hazelcast().shutdown();
    }
}
