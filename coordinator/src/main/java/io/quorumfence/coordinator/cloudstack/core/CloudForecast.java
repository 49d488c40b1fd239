package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.coordinator.cloudstack.core.CloudCapacity.HostLoad;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells whether CloudStack would take the VMs of a host that fails now. Pure. */
public final class CloudForecast {
    /** For a router or system VM whose offering cannot be read: the largest of CloudStack's defaults. */
    private static final CloudSize ASSUMED = new CloudSize(1L << 30, 500);

    private final CloudCapacity capacity;
    private final HostMapping mapping;
    private final Map<String, Affinity> groups;
    private final HostTags tags;
    private final List<CloudPool> pools;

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

    /** The same with the primary storages. Each VM counts as depending on all that its cluster has. */
    public CloudForecast(
            CloudCapacity capacity,
            HostMapping mapping,
            Map<String, Affinity> groups,
            HostTags tags,
            List<CloudPool> pools) {
        this.pools = List.copyOf(pools);
        this.tags = tags;
        this.capacity = capacity;
        this.mapping = mapping;
        this.groups = Map.copyOf(groups);
    }

    /** Places the host's VMs in the order of the coordinator's starts. Empty if the host or a capacity is unknown. */
    public Optional<List<Restart>> without(HostId host) {
        return mapping.of(host).filter(lost -> capacity.isMeasured()).map(this::without);
    }

    /** A sentence for each fault of a primary storage that hinders a failover. A dead host's satellite is no news. */
    public List<String> storageFaults() {
        return capacity.hosts().stream()
                .map(HostLoad::host)
                .flatMap(host -> Stream.concat(
                        storageLostWith(host),
                        refusals(host)
                                .filter(why -> (host.isUp() && host.isEnabled())
                                        || pools.stream().anyMatch(pool -> pool.hasEvicted(host)))))
                .distinct()
                .toList();
    }

    /** A sentence for each primary storage whose faults {@link #storageFaults} may miss. */
    public List<String> uncheckedStorages() {
        return pools.stream().flatMap(pool -> pool.unchecked().stream()).toList();
    }

    private Stream<String> storageLostWith(CloudHost host) {
        return pools.stream()
                .filter(pool -> pool.serves(host))
                .flatMap(pool ->
                        pool.outage().or(() -> pool.lossWith(host, name -> mapping.isNamed(host, name))).stream());
    }

    private Stream<String> refusals(CloudHost host) {
        return pools.stream().flatMap(pool -> pool.refusal(host).stream());
    }

    private List<Restart> without(CloudHost lost) {
        Optional<String> noStorage = storageLostWith(lost).findFirst();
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
            List<HostLoad> withRoom = left.candidates(size);
            List<HostLoad> tagged = withRoom.stream()
                    .filter(load -> noStorage.isEmpty()
                            && refusals(load.host()).findAny().isEmpty())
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
                Optional<String> shortage = left.shortage(size);
                String problem = noStorage
                        .or(() -> shortage)
                        .or(() -> withRoom.stream()
                                .flatMap(load -> refusals(load.host()))
                                .findFirst())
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
