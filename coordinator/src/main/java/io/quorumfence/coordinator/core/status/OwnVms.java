package io.quorumfence.coordinator.core.status;

import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The VMs that a host lists itself.
 *
 * @param complete false when the host could not list them all: it may then have any VM
 * @param imageLockMs how long a storage would keep their image locks after the host's death; null if none would
 */
public record OwnVms(
        List<OwnVm> vms, boolean complete, @Nullable Long imageLockMs) {
    public OwnVms {
        vms = List.copyOf(vms);
    }

    public Optional<OwnVm> find(VmId vm) {
        return vms.stream().filter(own -> own.vm().equals(vm)).findFirst();
    }

    /**
     * One VM of the list.
     *
     * @param declared the class that its definition asks for, empty when it asks for none
     * @param awaitsWrite it has just started, and has yet to complete a write
     */
    public record OwnVm(VmId vm, String name, long pid, String state, String declared, boolean awaitsWrite) {}
}
