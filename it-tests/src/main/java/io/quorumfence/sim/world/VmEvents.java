package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;

/** What one host's VM processes tell its libvirt. Only a cell with recovery listens. */
interface VmEvents {
    VmEvents IGNORED = new VmEvents() {};

    /** Somebody has asked libvirt to start the VM. */
    default void prepares(VmId vm) {}

    /** Its guest runs from now on, after a start. */
    default void began(VmId vm) {}

    default void migrated(VmId vm, SimHost to) {}

    /** libvirt's release hook reaches the agent. */
    default void released(VmId vm) {}

    default void stoppedByOwner(VmId vm) {}

    /** The list of active VMs may have changed. */
    default void changed() {}
}
