package io.quorumfence.sim.cloudstack;

import io.quorumfence.sim.cloudstack.TestCloud.Host;
import io.quorumfence.sim.cloudstack.TestCloud.Vm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** CloudStack's choice of a host, first fit, and its account of the allocated capacity. */
public final class HostAllocator {
    public static final String MEMORY_THRESHOLD = "cluster.memory.allocated.capacity.disablethreshold";
    public static final String CPU_THRESHOLD = "cluster.cpu.allocated.capacity.disablethreshold";
    public static final String MEMORY_FACTOR = "mem.overprovisioning.factor";
    public static final String CPU_FACTOR = "cpu.overprovisioning.factor";

    static final Map<String, String> DEFAULTS =
            Map.of(MEMORY_THRESHOLD, "0.85", CPU_THRESHOLD, "0.85", MEMORY_FACTOR, "1", CPU_FACTOR, "1");

    /** Each allocation that has overfilled a host, crossed a threshold or broken an affinity group. */
    public final List<String> violations = new ArrayList<>();

    private final TestCloud cloud;

    HostAllocator(TestCloud cloud) {
        this.cloud = cloud;
    }

    private double setting(String name) {
        return Double.parseDouble(cloud.settings.getOrDefault(name, ""));
    }

    private Stream<Vm> on(Host host) {
        return cloud.vms.values().stream().filter(vm -> host.equals(vm.host));
    }

    long totalMiB(Host host) {
        return (long) (host.memoryMiB * setting(MEMORY_FACTOR));
    }

    long totalMhz(Host host) {
        return (long) (host.cpuMhz * setting(CPU_FACTOR));
    }

    long allocatedMiB(Host host) {
        return host.otherMiB + on(host).mapToLong(vm -> vm.memoryMiB).sum() - host.lostMiB;
    }

    long allocatedMhz(Host host) {
        return on(host).mapToLong(vm -> vm.cpuMhz).sum() - host.lostMhz;
    }

    Optional<Host> choose(Vm vm, Set<Host> avoided) {
        return cloud.hosts.values().stream()
                .filter(host -> host.state.equals("Up") && host.resourceState.equals("Enabled"))
                .filter(host -> !avoided.contains(host) && hasRoom(vm, host))
                .filter(host -> vm.hostTag.isEmpty()
                        || List.of(host.tags.split(",", -1)).contains(vm.hostTag))
                .filter(host -> isBelowThresholds(vm, host) && suitsGroup(vm, host))
                .findFirst();
    }

    private boolean hasRoom(Vm vm, Host host) {
        return allocatedMiB(host) + vm.memoryMiB <= totalMiB(host) && allocatedMhz(host) + vm.cpuMhz <= totalMhz(host);
    }

    private boolean isBelowThresholds(Vm vm, Host host) {
        return sum(host, this::allocatedMiB) + vm.memoryMiB <= sum(host, this::totalMiB) * setting(MEMORY_THRESHOLD)
                && sum(host, this::allocatedMhz) + vm.cpuMhz <= sum(host, this::totalMhz) * setting(CPU_THRESHOLD);
    }

    private long sum(Host member, ToLongFunction<Host> amount) {
        return cloud.hosts.values().stream()
                .filter(host -> host.cluster.equals(member.cluster) && host.resourceState.equals("Enabled"))
                .mapToLong(amount)
                .sum();
    }

    private boolean suitsGroup(Vm vm, Host host) {
        String group = vm.group;
        if (group == null) {
            return true;
        }
        List<Host> ofMates = cloud.vms.values().stream()
                .filter(other -> !other.equals(vm) && group.equals(other.group))
                .flatMap(other -> Stream.ofNullable(other.host))
                .toList();
        return "host affinity".equals(cloud.groups.get(group))
                ? ofMates.isEmpty() || ofMates.contains(host)
                : !ofMates.contains(host);
    }

    /** Checks only the host's own capacity. After a failure, CloudStack releases the VM's share all the same. */
    boolean allocate(Vm vm, Host host) {
        if (!hasRoom(vm, host)) {
            host.lostMiB += vm.memoryMiB;
            host.lostMhz += vm.cpuMhz;
            return false;
        }
        if (allocatedMiB(host) + host.lostMiB + vm.memoryMiB > totalMiB(host)
                || allocatedMhz(host) + host.lostMhz + vm.cpuMhz > totalMhz(host)) {
            violations.add(vm.name() + " overfills " + host.name);
        }
        if (!isBelowThresholds(vm, host)) {
            violations.add(vm.name() + " crosses a threshold");
        }
        if (!suitsGroup(vm, host)) {
            violations.add(vm.name() + " breaks its affinity group");
        }
        return true;
    }
}
