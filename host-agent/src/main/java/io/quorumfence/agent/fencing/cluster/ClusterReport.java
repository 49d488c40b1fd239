package io.quorumfence.agent.fencing.cluster;

import io.quorumfence.config.Member;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Locale;

/** The cluster's part of the agent's status. Reads local state only, so a cluster in trouble cannot delay it. */
public final class ClusterReport {
    private ClusterReport() {}

    /** A member that the configuration does not name is shown by its address. */
    public static StatusMessage.Cluster of(List<Member> configured, CellCluster cluster, CourtesyLock lock) {
        List<String> hosts = cluster.memberAddresses().stream()
                .map(address -> name(address, configured))
                .sorted()
                .toList();
        String state = cluster.status().state().name().toLowerCase(Locale.ROOT);
        return new StatusMessage.Cluster(hosts.size(), state, hosts, hosts.isEmpty() ? List.of() : lock.held());
    }

    private static String name(String address, List<Member> configured) {
        return configured.stream()
                .filter(member -> member.addresses().containsValue(address))
                .map(member -> member.host().value())
                .findFirst()
                .orElse(address);
    }
}
