package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.model.VmId;
import java.util.Map;

/**
 * What decides how many VMs may start at once. The parts are read in the order of the components, so the capacity
 * includes every VM that is listed as Running, and the VMs show every numbered start below {@code nextStart}.
 *
 * @param nextStart the lowest number that no start is known to have used
 * @param vms without events; a VM that CloudStack no longer lists is missing
 */
public record CloudSnapshot(long nextStart, Map<VmId, CloudVm> vms, CloudCapacity capacity) {
    public CloudSnapshot {
        vms = Map.copyOf(vms);
    }
}
