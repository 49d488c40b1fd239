package io.quorumfence.agent.diskwatch;

import io.quorumfence.model.VmId;

/**
 * Whether disks fail, are full or hang, as of the last second. Recovery asks, so that it does not take a guest that
 * waits for its disk for a hung one. An error shows within two seconds and a hang within about 20 s, or 30 s with 500
 * disks. Any thread; never blocks.
 */
public interface DiskTrouble {
    boolean affects(VmId vm);

    /** Whether it affects any VM of this host. RBD images are checked in turn, so a hang of Ceph shows here first. */
    boolean affectsHost();
}
