package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.cloudstack.core.CloudPool;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the primary storages that depend on one server and asks each server. The forecast then knows where a start
 * would fail, and a returned host that LINSTOR has evicted is kept out of use.
 */
record PoolReader(ManagementApi api) {
    static final String NFS = "nfs";

    /**
     * Fails only if CloudStack does.
     *
     * @param hosts CloudStack's list of all hosts
     */
    Future<List<CloudPool>> read(List<JsonObject> hosts, Set<String> clusters) {
        return api.listIfAllowed("listStoragePools", "storagepool", Map.of())
                .compose(listed -> {
                    List<Future<CloudPool>> pools = new ArrayList<>();
                    for (JsonObject pool : listed) {
                        String scope = "ZONE".equals(pool.getString("scope")) ? "zoneid" : "clusterid";
                        Set<String> users = hosts.stream()
                                .filter(host -> host.getString(scope, "").equals(pool.getString(scope)))
                                .map(host -> host.getString("clusterid", ""))
                                .filter(clusters::contains)
                                .collect(Collectors.toSet());
                        if (!users.isEmpty() && mayHaveGuests(pool)) {
                            server(pool).ifPresent(server -> pools.add(ask(pool.getString("name", ""), users, server)));
                        }
                    }
                    return Future.all(pools);
                })
                .map(all -> all.<CloudPool>list());
    }

    /** Maintenance stops or moves a pool's guests, but leaves its volumes. A disabled pool keeps its guests. */
    private static boolean mayHaveGuests(JsonObject pool) {
        return pool.getLong("disksizeallocated", 1L) > 0
                && !"Maintenance".equals(pool.getString("state"))
                && Set.of("KVM", "Any", "None").contains(pool.getString("hypervisor", "Any"));
    }

    /** LINSTOR's plugin stores the controller's URL as the address. */
    private static Optional<URI> server(JsonObject pool) {
        String address = pool.getString("ipaddress", "");
        String bracketed = address.contains(":") && !address.startsWith("[") ? "[" + address + "]" : address;
        return switch (pool.getString("type", "")) {
            case "Linstor" -> Optional.of(URI.create(address.contains("://") ? address : "http://" + address));
            case "NetworkFilesystem" -> Optional.of(URI.create(NFS + "://" + bracketed));
            default -> Optional.empty();
        };
    }

    /** {@link URI#getHost} knows no name with an underscore. */
    static String address(URI server) {
        return server.getAuthority().replaceAll("^.*@|:\\d+$|[\\[\\]]", "");
    }

    private Future<CloudPool> ask(String name, Set<String> clusters, URI server) {
        boolean isNfs = server.getScheme().equals(NFS);
        return api.probe(server)
                .map(listed -> listed.map(nodes ->
                        nodes.stream().map(node -> node((JsonObject) node)).toList()))
                .map(nodes -> new CloudPool(name, clusters, isNfs, address(server), "", nodes.orElse(null)))
                .otherwise(cause -> new CloudPool(name, clusters, isNfs, address(server), Causes.of(cause), null));
    }

    private static CloudPool.Node node(JsonObject node) {
        List<String> names = new ArrayList<>(List.of(node.getString("name", "")));
        ManagementApi.items(node, "net_interfaces").forEach(nic -> names.add(nic.getString("address", "")));
        return new CloudPool.Node(
                names,
                Stream.of(CloudPool.EVICTED, "EVACUATE")
                        .filter(node.getJsonArray("flags", new JsonArray())::contains)
                        .findFirst()
                        .orElse(node.getString("connection_status", "UNKNOWN")));
    }
}
