package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Optional;

/**
 * Reaches the outgoing migrations of this host's VMs. Any thread. Unless a call says otherwise, it blocks without a
 * limit while qemu does not answer, and is not repeated.
 */
public interface MigrationAccess {
    /** Whether the guest is paused for the switch-over. False if libvirt does not tell within a second. */
    boolean isSwitchingOver(VmId vm);

    /** The statistics; of state {@code NONE} also if the VM has gone or has another kind of job. */
    MigrationJob job(VmId vm) throws IOException;

    boolean isActive(VmId vm) throws IOException;

    void allowPause(VmId vm, long pauseMs) throws IOException;

    /** Returns before the migration has ended. */
    void abort(VmId vm) throws IOException;

    /** The memory that the VM's process has used so far. Does not ask libvirt. */
    Optional<Long> usedMiB(String name);

    /** Under which {@code virsh} reaches the same hypervisor. */
    String uri();
}
