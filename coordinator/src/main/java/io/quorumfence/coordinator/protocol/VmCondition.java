package io.quorumfence.coordinator.protocol;

import io.quorumfence.model.message.AlertCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one VM is. It holds no age, so it changes only when the VM does. The live page gets it as {@code condition} in
 * each row of the {@code vms} events of {@code GET /v1/live}.
 *
 * @param vm the UUID
 * @param name the UUID if this coordinator never learnt the name
 * @param host where it is, or was last
 * @param destination where it is being started or migrated
 * @param code stable name of the reason; empty if there is none. A running VM may have {@code at-risk},
 *     {@code risk-accepted} or {@code older-agent}
 * @param reason sentences on why it does not run, does not move or would not come back, with libvirt's reason first.
 *     Empty while all goes as it should, also during a failover
 * @param nextStep what an operator should do; empty if nothing
 * @param alerts those that concern it, each naming only this VM in {@link Alert#vms}
 */
public record VmCondition(
        String vm,
        String name,
        VmState state,
        String host,
        @Nullable String destination,
        String code,
        String reason,
        String nextStep,
        List<Alert> alerts) {
    /** The alerts of a VM whose process exists but cannot write. The first that applies is its code. */
    public static final List<AlertCode> UNWRITABLE =
            List.of(AlertCode.VMS_FROZEN, AlertCode.VM_DISK_FAILED, AlertCode.VM_DISK_FULL, AlertCode.VM_DISK_HANGS);

    /** Whether it is frozen, or one of its disks fails, is full or hangs. Its state is then {@code paused}. */
    public boolean cannotWrite() {
        return state == VmState.PAUSED && UNWRITABLE.stream().anyMatch(alert -> alert.is(code));
    }

    /** Its state for a table. */
    public String stateText() {
        return cannotWrite() ? "cannot-write" : state.word();
    }
}
