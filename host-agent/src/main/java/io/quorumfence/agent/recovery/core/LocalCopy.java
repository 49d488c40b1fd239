package io.quorumfence.agent.recovery.core;

import io.quorumfence.model.VmId;
import java.util.List;
import java.util.UUID;

/**
 * What this host remembers about a definition that its libvirt has stored. It is kept on the host's disk.
 *
 * @param disks the needs of the disks that it writes
 * @param run the latest run of the VM on this host; 0 for none
 * @param basis how the VM was defined in the catalog when its owner wrote this copy; empty if that is not known
 * @param bootId the boot in which the copy was last seen
 */
public record LocalCopy(
        VmId vm, String digest, List<String> disks, Standing standing, long run, String basis, UUID bootId) {
    /** The VM's past on this host. */
    public enum Standing {
        RUNNING,
        /** It ended here against its owner's will, or left a saved image. */
        LEFT_BEHIND,
        /** It never ran here, or its owner stopped it or moved it away. */
        SPARE
    }
}
