package io.quorumfence.coordinator.protocol;

import java.util.List;

/**
 * {@code GET /v1/balance}: the migrations that would balance a cell, in their order.
 *
 * @param hosts those in service
 * @param unresolved the rules that stay broken, and the hosts whose loss still does not fit
 * @param notes what the plan leaves for a later run
 */
public record Balance(String cell, List<Move> moves, List<Load> hosts, List<String> unresolved, List<String> notes) {
    /** One VM, or those of a keep-together group. Each has its destination, and the reason as its detail. */
    public record Move(List<PlannedVm> vms) {}

    /** In percent, now and after all moves. The memory is that committed to VMs. */
    public record Load(String host, int memory, int memoryAfter, int cpu, int cpuAfter) {}

    /**
     * {@code POST /v1/vms/{vm}/balance}: begins one move.
     *
     * @param host the destination; the VM's own host withdraws the move
     * @param inService the hosts of the plan
     */
    public record Step(String host, List<String> inService) {}
}
