package io.quorumfence.model;

import java.util.List;
import java.util.Optional;

/**
 * What the definition of a running VM says that matters here.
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
