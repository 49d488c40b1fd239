package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.model.VmId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A KVM host as CloudStack lists it, from which the coordinator decides whether CloudStack must be told of its death or
 * return. States are CloudStack's own words, and times are of its clock.
 *
 * @param state the connection, such as Up, Disconnected, Alert or Down
 * @param resourceState such as Enabled, Disabled, Maintenance or Degraded
 * @param hasJob whether an asynchronous job on the host is pending
 * @param marks the comments by which coordinators noted that they declare the host degraded
 * @param declarations every request to declare it degraded; read only for a marked, degraded host
 * @param runningVms how many VMs CloudStack counts as running there; read only for a host that is proven gone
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
        int runningVms,
        Guests guests) {
    public CloudHost {
        marks = List.copyOf(marks);
        declarations = List.copyOf(declarations);
    }

    /**
     * The host's VMs. They are read before its state, so a declaration that can still stop a VM which has left the
     * host shows as a job.
     *
     * @param vms those that CloudStack counts on it
     * @param unread the kinds that were not asked for, or whose list failed
     * @param marks the comments on it that each name a VM to restart
     */
    public record Guests(Map<VmId, CloudVm> vms, Set<VmKind> unread, Map<Mark, VmId> marks) {
        public static final Guests NONE = new Guests(Map.of(), Set.of(), Map.of());

        public Guests {
            vms = Collections.unmodifiableMap(new LinkedHashMap<>(vms));
            unread = Set.copyOf(unread);
            marks = Collections.unmodifiableMap(new LinkedHashMap<>(marks));
        }
    }

    /** A comment on the host, written before the declaration. It outlives the coordinator that wrote it. */
    public record Mark(String id, long incarnation, String user, long atSeconds) {}

    public boolean isDegraded() {
        return resourceState.equals("Degraded");
    }

    boolean isEnabled() {
        return resourceState.equals("Enabled");
    }

    boolean isInMaintenance() {
        return !isEnabled() && !isDegraded() && !resourceState.equals("Disabled");
    }

    boolean isUp() {
        return state.equals("Up");
    }
}
