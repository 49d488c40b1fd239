package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Map;
import java.util.Set;

/**
 * What placement takes from a planner's earlier steps. A new planner does without most of it.
 *
 * @param failed the hosts that have been back from a failure for less than {@code stableFor}
 * @param planned the destinations of the latest step
 * @param growing the VMs that have not had time to take their memory on their new hosts
 * @param moved the VMs that started or migrated too recently for the hosts' CPU load to show it
 * @param busy the hosts that are starting VMs, which explains it if they are slow. None of them is hanging
 * @param hanging the hosts that have been slow for too long without completing a start
 * @param longBehind the VMs of which a heartbeat has named a change that has not arrived for too long
 */
public record RecentEvents(
        Set<HostId> failed,
        Map<VmId, HostId> planned,
        Map<VmId, HostId> growing,
        Set<VmId> moved,
        Set<HostId> busy,
        Set<HostId> hanging,
        Set<VmId> longBehind) {
    public static final RecentEvents NONE =
            new RecentEvents(Set.of(), Map.of(), Map.of(), Set.of(), Set.of(), Set.of(), Set.of());
}
