package io.quorumfence.agent.vm.host.port;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.util.List;

/**
 * An active VM of this host, as libvirt's status file shows it, for the search for two qemus that write one disk.
 *
 * @param id differs for each start
 * @param images with their ids on this host, as far as those are known yet
 */
public record ActiveQemu(VmId vm, String name, long id, State state, List<Part> images) {

    /** What the qemu does with its guest. */
    public enum State {
        RUNS,
        PAUSED,
        /** Paused in a migration, or before it has first run. */
        SWITCHES
    }
}
