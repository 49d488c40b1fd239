package io.quorumfence.model;

import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * The VMs that a host says it has, from which peers learn whether a VM may still run there.
 *
 * @param complete false when the list was cut short or could not be read: it then stands for "any VM" (rule 13)
 */
public record VmList(List<VmId> vms, boolean complete) {
    public static final VmList UNKNOWN = new VmList(List.of(), false);

    public VmList {
        vms = List.copyOf(vms.size() < 2 ? vms : new TreeSet<>(vms));
    }

    /** Whether the VM may be there, an incomplete list included. */
    public boolean mayHold(VmId vm) {
        return !complete || names(vm);
    }

    public boolean names(VmId vm) {
        return Collections.binarySearch(vms, vm) >= 0;
    }
}
