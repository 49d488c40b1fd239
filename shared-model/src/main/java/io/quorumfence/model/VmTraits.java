package io.quorumfence.model;

import java.util.List;
import java.util.Optional;

/**
 * What fencing needs of a running VM's definition: whether to stop it, and where its last writes may still land.
 *
 * @param disks paths of its disks and of what they are built on; what has no path on this host is left out
 * @param declared the class it asks for
 * @param isCached whether the host's page cache takes writes of one of these disks, and may hold some when the VM has
 *     ended
 * @param ceph present if it writes shared storage only through librbd
 */
public record VmTraits(List<String> disks, DeclaredClass declared, boolean isCached, Optional<CephRoutes> ceph) {

    public VmTraits {
        disks = List.copyOf(disks);
    }
}
