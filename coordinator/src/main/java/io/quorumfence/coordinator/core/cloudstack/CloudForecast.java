package io.quorumfence.coordinator.core.cloudstack;

import io.quorumfence.coordinator.core.cloudstack.CloudCapacity.HostLoad;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tells whether CloudStack would take the VMs of a host that fails now. Pure. */
public final class CloudForecast {
    /** For a router or system VM whose offering cannot be read: the largest of CloudStack's defaults. */
    private static final CloudSize ASSUMED = new CloudSize(1L << 30, 500);

    private final CloudCapacity capacity;
    private final HostMapping mapping;
    private final Map<String, Affinity> groups;
    private final HostTags tags;

    /** The types of affinity group that can keep a VM from starting. */
    public enum Affinity {
        TOGETHER,
        APART
    }

    /**
     * What would become of one VM.
     *
     * @param destination the name of a host that has room; CloudStack may choose another
     * @param problem a sentence; empty if the VM would restart or has no HA
     */
    public record Restart(VmId vm, CloudVm cloud, @Nullable String destination, String problem) {}

    /** @param capacity its hosts carry their VMs */
    public CloudForecast(CloudCapacity capacity, HostMapping mapping, Map<String, Affinity> groups, HostTags tags) {
        this.tags = tags;
        this.capacity = capacity;
        this.mapping = mapping;
        this.groups = Map.copyOf(groups);
    }

    /** Places the host's VMs in the order of the coordinator's starts. Empty if the host or a capacity is unknown. */
    public Optional<List<Restart>> without(HostId host) {
        return mapping.of(host).filter(lost -> capacity.isMeasured()).map(this::without);
    }

    private List<Restart> without(CloudHost lost) {
        CloudCapacity left = capacity.without(lost.id());
        Map<String, Set<String>> hostsByGroup = new HashMap<>();
        left.hosts().forEach(load -> load.host().guests().vms().values().forEach(vm -> join(vm, load, hostsByGroup)));
        List<Restart> restarts = new ArrayList<>();
        for (Map.Entry<VmId, CloudVm> entry : lost.guests().vms().entrySet().stream()
                .filter(vm -> vm.getValue().isActive())
                .sorted(Map.Entry.comparingByValue(CloudVm.START_ORDER))
                .toList()) {
            CloudVm vm = entry.getValue();
            CloudSize size = Objects.requireNonNullElse(vm.details().size(), ASSUMED);
            List<HostLoad> tagged = left.candidates(size).stream()
                    .filter(load -> tags.allow(vm, load.host()))
                    .toList();
            Optional<HostLoad> target = tagged.stream()
                    .filter(load -> vm.isHa() && suits(vm, load, hostsByGroup))
                    .max(Comparator.comparingLong(load -> load.free().memoryBytes()));
            if (target.isPresent()) {
                CloudHost host = target.get().host();
                left = left.allocating(host.id(), size);
                join(vm, target.get(), hostsByGroup);
                String name = mapping.withId(host.id()).map(HostId::value).orElse(host.name());
                restarts.add(new Restart(entry.getKey(), vm, name, ""));
            } else {
                String problem = left.shortage(size)
                        .orElse(
                                tagged.isEmpty()
                                        ? "No host with room has the host tags of its offering: "
                                                + String.join(", ", new TreeSet<>(tags.demandedBy(vm))) + "."
                                        : "Its affinity group allows no host that has room.");
                restarts.add(new Restart(entry.getKey(), vm, null, vm.isHa() ? problem : ""));
            }
        }
        return restarts;
    }

    private static void join(CloudVm vm, HostLoad load, Map<String, Set<String>> hostsByGroup) {
        vm.details()
                .groups()
                .forEach(group -> hostsByGroup
                        .computeIfAbsent(group, id -> new HashSet<>())
                        .add(load.host().id()));
    }

    private boolean suits(CloudVm vm, HostLoad load, Map<String, Set<String>> hostsByGroup) {
        return vm.details().groups().stream().filter(groups::containsKey).allMatch(group -> {
            Set<String> hosts = hostsByGroup.getOrDefault(group, Set.of());
            boolean hasMate = hosts.contains(load.host().id());
            return groups.get(group) == Affinity.APART ? !hasMate : hasMate || hosts.isEmpty();
        });
    }
}
