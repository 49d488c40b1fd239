package io.quorumfence.coordinator.cloudstack.core;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A VM as CloudStack lists it, from which the coordinator decides whether to stop or restart it after its host's loss.
 *
 * @param events its stops and starts, in any order; read only for a stopped HA VM
 * @param host CloudStack's id of its host; empty if it has none
 * @param hasJob whether a job that was requested through the API is pending on it
 */
public record CloudVm(
        String state,
        boolean isHa,
        List<CloudEvent> events,
        String name,
        VmKind kind,
        String host,
        boolean hasJob,
        CloudRules.Way way,
        Details details) {
    /** Routers come first. Large VMs come before small ones, which would leave no host with room for them. */
    static final Comparator<CloudVm> START_ORDER = Comparator.comparing(CloudVm::kind)
            .thenComparingLong(vm -> {
                CloudSize size = vm.details().size();
                return size == null ? 0 : -size.memoryBytes();
            });

    public CloudVm {
        events = List.copyOf(events);
    }

    /**
     * What decides when the VM may start. All names are CloudStack's ids.
     *
     * @param job the pending job; empty if there is none
     * @param size null if it cannot be read
     * @param networks of a router, those that have to wait for it
     * @param groups its affinity groups
     */
    public record Details(
            String job, String offering, @Nullable CloudSize size, Set<String> networks, Set<String> groups) {
        public Details {
            networks = Set.copyOf(networks);
            groups = Set.copyOf(groups);
        }
    }

    public CloudVm withMore(List<CloudEvent> more) {
        List<CloudEvent> all = Stream.concat(events.stream(), more.stream()).toList();
        return new CloudVm(state, isHa, all, name, kind, host, hasJob, way, details);
    }

    CloudVm inState(String next) {
        return new CloudVm(next, isHa, List.of(), name, kind, host, hasJob, way, details);
    }

    public boolean isStoppedHa() {
        return isHa && isStopped();
    }

    public boolean isRunning() {
        return state.equals("Running");
    }

    boolean isStarting() {
        return state.equals("Starting");
    }

    boolean isStopped() {
        return state.equals("Stopped");
    }

    boolean isActive() {
        return Set.of("Running", "Starting", "Stopping", "Migrating").contains(state);
    }
}
