package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an agent's alerts say about its VMs' disks, by which the planner finds the VMs that need another host.
 *
 * @param troubled the VMs with a disk that fails or hangs
 * @param lost those of them that have been without it for {@code lostAfter}
 * @param isResetPending the host resets itself soon, once its other VMs have migrated
 */
public record DiskAlerts(Set<VmId> troubled, Set<VmId> lost, boolean isResetPending) {
    public static final DiskAlerts NONE = new DiskAlerts(Set.of(), Set.of(), false);

    public static DiskAlerts of(AgentStatus status) {
        return new DiskAlerts(
                vms(status, AlertCode.VM_DISK_FAILED, AlertCode.VM_DISK_HANGS, AlertCode.VMS_WITHOUT_STORAGE),
                status.vmsWithoutStorage(),
                status.alerts().stream().anyMatch(alert -> AlertCode.RESET_PENDING.is(alert.code())));
    }

    private static Set<VmId> vms(AgentStatus status, AlertCode... codes) {
        return status.alerts().stream()
                .filter(alert -> Stream.of(codes).anyMatch(code -> code.is(alert.code())))
                .flatMap(alert -> alert.vms().stream())
                .collect(Collectors.toSet());
    }
}
