package io.quorumfence.coordinator.core.cloudstack;

import java.util.List;

/**
 * A KVM host as CloudStack lists it. States are CloudStack's own words, and times are of its clock.
 *
 * @param state the connection, such as Up, Disconnected, Alert or Down
 * @param resourceState such as Enabled, Disabled, Maintenance or Degraded
 * @param hasJob whether an asynchronous job on the host is pending
 * @param marks the comments by which coordinators noted that they declare the host degraded
 * @param declarations every request to declare it degraded; read only for a marked, degraded host
 * @param runningVms how many VMs CloudStack counts as running there; read likewise
 */
public record CloudHost(
        String id,
        String name,
        String address,
        String cluster,
        String state,
        String resourceState,
        boolean hasJob,
        List<Mark> marks,
        List<CloudEvent> declarations,
        int runningVms) {
    public CloudHost {
        marks = List.copyOf(marks);
        declarations = List.copyOf(declarations);
    }

    /** A comment on the host, written before the declaration. It outlives the coordinator that wrote it. */
    public record Mark(String id, long incarnation, String user, long atSeconds) {}

    public boolean isDegraded() {
        return resourceState.equals("Degraded");
    }

    boolean isEnabled() {
        return resourceState.equals("Enabled");
    }

    boolean isUp() {
        return state.equals("Up");
    }
}
