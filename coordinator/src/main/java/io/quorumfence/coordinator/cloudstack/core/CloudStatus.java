package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import org.jspecify.annotations.Nullable;

/**
 * What has become of a VM that the coordinator follows in CloudStack.
 *
 * @param name empty until CloudStack has listed the VM
 * @param host the host that it was lost with, or else the one whose hook refused it
 * @param runsOn where CloudStack last had it running again, if that is a host of the cell
 * @param refusal null while all goes as it should
 * @param reason sentences; empty without a refusal
 */
public record CloudStatus(
        VmId vm,
        String name,
        HostId host,
        Phase phase,
        @Nullable HostId runsOn,
        @Nullable RecoveryRefusal refusal,
        String reason) {
    /** How far the VM is. */
    public enum Phase {
        RESTARTING,
        /** The coordinator goes on trying, but an operator should look. */
        BLOCKED,
        RUNNING,
        /** It has no HA, or is none of CloudStack's VMs. */
        LEFT_ALONE,
        /** Its owner has stopped or destroyed it. */
        STOPPED
    }

    public boolean isAwaited() {
        return phase == Phase.RESTARTING || phase == Phase.BLOCKED;
    }
}
