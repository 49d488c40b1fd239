package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.model.HostId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Pairs the cell's hosts with CloudStack's by name or address, so that the host which is reported dead to CloudStack is
 * the one that was fenced. An ambiguous name pairs nothing. Immutable.
 */
public final class HostMapping {
    private final List<CloudHost> listed;
    private final BiPredicate<HostId, String> isNamed;
    private final Map<HostId, List<CloudHost>> matches = new LinkedHashMap<>();
    private final Map<HostId, CloudHost> pairs = new LinkedHashMap<>();

    public HostMapping(Collection<HostId> hosts, BiPredicate<HostId, String> isNamed, List<CloudHost> listed) {
        this.listed = List.copyOf(listed);
        this.isNamed = isNamed;
        for (HostId host : hosts) {
            matches.put(
                    host,
                    listed.stream()
                            .filter(cloud -> isNamed.test(host, cloud.name()) || isNamed.test(host, cloud.address()))
                            .toList());
        }
        matches.forEach((host, found) -> {
            if (found.size() == 1 && timesMatched(found.get(0)) == 1) {
                pairs.put(host, found.get(0));
            }
        });
    }

    boolean isNamed(CloudHost cloud, String name) {
        return withId(cloud.id()).filter(host -> isNamed.test(host, name)).isPresent();
    }

    private long timesMatched(CloudHost cloud) {
        return matches.values().stream().filter(found -> found.contains(cloud)).count();
    }

    public Optional<CloudHost> of(HostId host) {
        return Optional.ofNullable(pairs.get(host));
    }

    Optional<HostId> withId(String id) {
        return pairs.entrySet().stream()
                .filter(pair -> pair.getValue().id().equals(id))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Why a host has no pair. */
    public String problem(HostId host) {
        List<String> found = matches.getOrDefault(host, List.of()).stream()
                .map(cloud -> cloud.name() + " (" + cloud.address() + ")")
                .toList();
        return switch (found.size()) {
            case 0 -> "no KVM host in CloudStack has the name, the address or an alias of " + host;
            case 1 -> "CloudStack's host " + found.get(0) + " matches " + host + " and another host of the cell";
            default -> host + " matches several hosts in CloudStack: " + String.join(", ", found);
        };
    }

    /** The ids of the clusters that hold the cell's hosts. */
    public Set<String> clusters() {
        return pairs.values().stream().map(CloudHost::cluster).collect(Collectors.toSet());
    }

    /** Unpaired hosts in the cell's clusters on which CloudStack may start VMs. No hook of this cell guards them. */
    public List<CloudHost> outsiders() {
        Set<String> clusters = clusters();
        return listed.stream()
                .filter(cloud -> clusters.contains(cloud.cluster()) && cloud.isUp() && cloud.isEnabled())
                .filter(cloud -> !pairs.containsValue(cloud))
                .toList();
    }
}
