package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;

/**
 * One version of a VM's definition.
 *
 * @param revision unique in the cell
 */
public record VmSpec(VmId vm, int revision, SimImages.Image disk, boolean persistent) {
    String name() {
        return "vm" + vm.value().getLeastSignificantBits();
    }

    /** Stands for the XML, and for its digest. */
    String text() {
        return Integer.toString(revision);
    }

    @Override
    public String toString() {
        return "revision " + revision + " of " + name() + " on " + disk.path();
    }
}
