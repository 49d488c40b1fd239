package io.quorumfence.coordinator.cloudstack.core;

import java.util.Map;
import java.util.Set;

/**
 * The tags that offerings demand and hosts have, by CloudStack's ids. The forecast puts a VM only where they match.
 *
 * @param ofHosts a host without an entry takes any VM
 */
public record HostTags(Map<String, Set<String>> ofOfferings, Map<String, Set<String>> ofHosts) {
    public static final HostTags NONE = new HostTags(Map.of(), Map.of());

    public HostTags {
        ofOfferings = Map.copyOf(ofOfferings);
        ofHosts = Map.copyOf(ofHosts);
    }

    Set<String> demandedBy(CloudVm vm) {
        return ofOfferings.getOrDefault(vm.details().offering(), Set.of());
    }

    boolean allow(CloudVm vm, CloudHost host) {
        Set<String> demanded = demandedBy(vm);
        return ofHosts.getOrDefault(host.id(), demanded).containsAll(demanded);
    }
}
