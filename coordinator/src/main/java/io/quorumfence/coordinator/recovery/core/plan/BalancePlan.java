package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.model.HostId;
import java.util.List;

/**
 * The migrations of {@code qf cell balance}. Each may need the room that those before it free.
 *
 * @param hosts those that take VMs. The plan holds only while they stay the same
 * @param unresolved the rules that stay broken, and the hosts whose loss still does not fit
 * @param notes what the plan leaves for a later run
 */
public record BalancePlan(List<Move> moves, List<Load> hosts, List<String> unresolved, List<String> notes) {
    /** One VM, or the VMs of a keep-together group that are not on the destination yet. */
    public record Move(List<VmStatus> vms, HostId to) {}

    /** A host's load in percent, now and after all moves. The memory is that committed to VMs. */
    public record Load(HostId host, int memory, int memoryAfter, int cpu, int cpuAfter) {}
}
