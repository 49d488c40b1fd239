package io.quorumfence.model;

import java.util.Set;

/**
 * The monitors and configuration files by which a VM reaches Ceph. They show whether the blocklist would stop it.
 *
 * @param routes each made by {@link #monitor} or {@link #config}
 */
public record CephRoutes(Set<String> routes) {
    public static final CephRoutes NONE = new CephRoutes(Set.of());

    public CephRoutes {
        routes = Set.copyOf(routes);
    }

    /** @param port empty for the default */
    public static String monitor(String address, String port) {
        return "monitor " + address + " " + port;
    }

    public static String config(String path) {
        return "config " + path;
    }

    /** Whether a VM that writes only over the other routes writes only to this cluster. */
    public boolean includes(CephRoutes used) {
        return routes.containsAll(used.routes);
    }
}
