package io.quorumfence.coordinator.core.cloudstack;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A VM as CloudStack lists it.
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
        CloudRules.Way way) {
    public CloudVm {
        events = List.copyOf(events);
    }

    public CloudVm(String state, boolean isHa, List<CloudEvent> events) {
        this(state, isHa, events, "", VmKind.USER, "", false, CloudRules.Way.DECLARATION);
    }

    public CloudVm withMore(List<CloudEvent> more) {
        return new CloudVm(
                state, isHa, Stream.concat(events.stream(), more.stream()).toList(), name, kind, host, hasJob, way);
    }

    public boolean isStoppedHa() {
        return isHa && isStopped();
    }

    public boolean isRunning() {
        return state.equals("Running");
    }

    boolean isStopped() {
        return state.equals("Stopped");
    }

    boolean isActive() {
        return Set.of("Running", "Starting", "Stopping", "Migrating").contains(state);
    }
}
