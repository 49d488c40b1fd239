package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.spi.MemberAddressProvider;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Map;

/** Configures Hazelcast for the fencing lock. It reads no file and discovers no host, so only our settings count. */
final class HazelcastConfig {
    /**
     * Small thread counts and partition table, for a cluster that carries hints; every host of a cell must have the
     * same number of partitions, so it is not configurable.
     */
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("hazelcast.logging.type", "slf4j"),
            Map.entry("hazelcast.phone.home.enabled", "false"),
            Map.entry("hazelcast.shutdownhook.enabled", "false"),
            Map.entry("hazelcast.health.monitoring.level", "OFF"),
            Map.entry("hazelcast.slow.operation.detector.enabled", "false"),
            Map.entry("hazelcast.socket.bind.any", "false"),
            Map.entry("hazelcast.heartbeat.interval.seconds", "1"),
            Map.entry("hazelcast.max.no.heartbeat.seconds", "3"),
            Map.entry("hazelcast.merge.first.run.delay.seconds", "10"),
            Map.entry("hazelcast.merge.next.run.delay.seconds", "10"),
            Map.entry("hazelcast.wait.seconds.before.join", "0"),
            Map.entry("hazelcast.max.join.seconds", "20"),
            Map.entry("hazelcast.graceful.shutdown.max.wait", "1"),
            Map.entry("hazelcast.operation.call.timeout.millis", "3000"),
            Map.entry("hazelcast.operation.thread.count", "1"),
            Map.entry("hazelcast.operation.generic.thread.count", "1"),
            Map.entry("hazelcast.operation.priority.generic.thread.count", "1"),
            Map.entry("hazelcast.operation.response.thread.count", "0"),
            Map.entry("hazelcast.io.thread.count", "1"),
            Map.entry("hazelcast.event.thread.count", "1"),
            Map.entry("hazelcast.partition.count", "31"));

    private HazelcastConfig() {}

    static Config of(ClusterSettings settings) {
        Config config = new Config();
        config.setClusterName(settings.cell().value());
        PROPERTIES.forEach(config::setProperty);
        config.getJetConfig().setEnabled(false);
        config.getMetricsConfig().setEnabled(false);
        network(config.getAdvancedNetworkConfig(), settings);
        config.getSerializationConfig().setJavaSerializationFilterConfig(classesOnTheWire());
        config.getSerializationConfig().getCompactSerializationConfig().setZeroConfigFilter(noClasses());
        config.addMapConfig(new MapConfig(HazelcastLocks.MAP).setBackupCount(1).setStatisticsEnabled(false));
        // As the cluster manager's own file has them.
        config.addMapConfig(new MapConfig("__vertx.haInfo").setBackupCount(1));
        config.addMapConfig(new MapConfig("__vertx.nodeInfo").setBackupCount(1));
        config.addMultiMapConfig(new MultiMapConfig("__vertx.subs")
                .setBackupCount(1)
                .setValueCollectionType(MultiMapConfig.ValueCollectionType.SET));
        return config;
    }

    /** One endpoint, for members: no client of the cluster, no REST, no memcache is listened to. */
    private static void network(AdvancedNetworkConfig network, ClusterSettings settings) {
        network.setEnabled(true);
        ServerSocketEndpointConfig endpoint = new ServerSocketEndpointConfig()
                .setPort(settings.port())
                .setPortAutoIncrement(false)
                .setReuseAddress(true)
                .setSocketConnectTimeoutSeconds(2);
        network.setMemberEndpointConfig(endpoint);
        network.getMemberAddressProviderConfig().setEnabled(true).setImplementation(new OwnAddress(settings));
        JoinConfig join = network.getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setConnectionTimeoutSeconds(2);
        settings.members()
                .forEach(member ->
                        join.getTcpIpConfig().addMember(NetUtil.toSocketAddressString(member, settings.port())));
    }

    /** Even from what a member sends, only the cluster's own classes are instantiated. */
    private static JavaSerializationFilterConfig classesOnTheWire() {
        JavaSerializationFilterConfig filter = new JavaSerializationFilterConfig().setDefaultsDisabled(true);
        filter.getWhitelist().addPrefixes("com.hazelcast.", "io.vertx.", "java.lang.", "java.util.", "[");
        return filter;
    }

    /** Compact serialization would build any class by reflection. An empty allowlist counts only without defaults. */
    private static JavaSerializationFilterConfig noClasses() {
        return new JavaSerializationFilterConfig().setDefaultsDisabled(true).setWhitelist(new ClassFilter());
    }

    /** Exactly the configured address; Hazelcast's own search would take another one of the same interface. */
    private record OwnAddress(ClusterSettings settings) implements MemberAddressProvider {
        @Override
        public InetSocketAddress getBindAddress() {
            return new InetSocketAddress(settings.own(), settings.port());
        }

        @Override
        public InetSocketAddress getBindAddress(EndpointQualifier qualifier) {
            return getBindAddress();
        }

        @Override
        public InetSocketAddress getPublicAddress() {
            return getBindAddress();
        }

        @Override
        public InetSocketAddress getPublicAddress(EndpointQualifier qualifier) {
            return getBindAddress();
        }
    }
}
