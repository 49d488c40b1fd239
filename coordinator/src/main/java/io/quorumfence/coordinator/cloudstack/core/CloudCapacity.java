package io.quorumfence.coordinator.cloudstack.core;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The hosts on which CloudStack may start the cell's VMs, and the limits that its planner applies.
 *
 * @param thresholds by cluster id; a cluster without an entry has none
 */
public record CloudCapacity(List<HostLoad> hosts, Map<String, Thresholds> thresholds) {
    public static final String MEMORY_THRESHOLD = "cluster.memory.allocated.capacity.disablethreshold";
    public static final String CPU_THRESHOLD = "cluster.cpu.allocated.capacity.disablethreshold";

    public CloudCapacity {
        hosts = List.copyOf(hosts);
        thresholds = Map.copyOf(thresholds);
    }

    /**
     * @param total with overprovisioning; zero if CloudStack does not give it
     * @param allocated includes what CloudStack reserves for recently stopped VMs
     */
    public record HostLoad(CloudHost host, CloudSize total, CloudSize allocated) {
        CloudSize free() {
            return total.minus(allocated);
        }

        boolean isUsable() {
            return host.isUp() && host.isEnabled();
        }

        boolean isMeasured() {
            return total.memoryBytes() > 0 && total.cpuMhz() > 0;
        }
    }

    /** The shares of a cluster's capacity above which CloudStack starts no VM there. */
    public record Thresholds(double memory, double cpu) {}

    Stream<HostLoad> usable() {
        return hosts.stream().filter(HostLoad::isUsable);
    }

    /** Whether CloudStack gave the capacity of every usable host. */
    boolean isMeasured() {
        return usable().allMatch(HostLoad::isMeasured);
    }

    /** What the cluster can take before it reaches a threshold. Empty if it has none. */
    Optional<CloudSize> belowThresholds(String cluster) {
        HostSum sum = sum(cluster);
        return Optional.ofNullable(thresholds.get(cluster))
                .map(limit -> new CloudSize((long) (sum.total.memoryBytes() * limit.memory()), (long)
                                (sum.total.cpuMhz() * limit.cpu()))
                        .minus(sum.allocated));
    }

    private record HostSum(CloudSize total, CloudSize allocated) {}

    /** CloudStack counts every enabled host, connected or not, and so leaves out a degraded one. */
    private HostSum sum(String cluster) {
        HostSum sum = new HostSum(CloudSize.ZERO, CloudSize.ZERO);
        for (HostLoad load : hosts) {
            if (load.host().isEnabled() && load.host().cluster().equals(cluster)) {
                sum = new HostSum(sum.total.plus(load.total()), sum.allocated.plus(load.allocated()));
            }
        }
        return sum;
    }

    /** The hosts that CloudStack would consider for a VM of this size. */
    List<HostLoad> candidates(CloudSize size) {
        return usable().filter(load -> size.fitsIn(load.free()))
                .filter(load ->
                        belowThresholds(load.host().cluster()).map(size::fitsIn).orElse(true))
                .toList();
    }

    /** A sentence that names the setting which keeps a VM of this size from starting. Empty if it can start. */
    Optional<String> shortage(CloudSize size) {
        if (!isMeasured() || !candidates(size).isEmpty()) {
            return Optional.empty();
        }
        Optional<HostLoad> withRoom =
                usable().filter(load -> size.fitsIn(load.free())).findFirst();
        if (withRoom.isPresent()) {
            return Optional.of(threshold(withRoom.get().host().cluster(), size));
        }
        if (usable().findAny().isEmpty()) {
            return Optional.of("No other host is Up and Enabled in CloudStack.");
        }
        boolean lacksMemory = usable().allMatch(load -> load.free().memoryBytes() < size.memoryBytes());
        return Optional.of(
                lacksMemory
                        ? "No remaining host has enough unallocated memory, counting mem.overprovisioning.factor."
                        : "No remaining host with enough memory has enough unallocated CPU,"
                                + " counting cpu.overprovisioning.factor.");
    }

    private String threshold(String cluster, CloudSize size) {
        Thresholds limit = thresholds.getOrDefault(cluster, new Thresholds(1, 1));
        boolean isMemory = belowThresholds(cluster).orElseThrow().memoryBytes() < size.memoryBytes();
        return "A start would take the remaining hosts above "
                + (isMemory ? MEMORY_THRESHOLD + " (" + limit.memory() : CPU_THRESHOLD + " (" + limit.cpu()) + ").";
    }

    CloudCapacity without(String hostId) {
        return new CloudCapacity(
                hosts.stream().filter(load -> !load.host().id().equals(hostId)).toList(), thresholds);
    }

    CloudCapacity allocating(String hostId, CloudSize size) {
        UnaryOperator<HostLoad> change = load -> load.host().id().equals(hostId)
                ? new HostLoad(load.host(), load.total(), load.allocated().plus(size))
                : load;
        return new CloudCapacity(hosts.stream().map(change).toList(), thresholds);
    }
}
