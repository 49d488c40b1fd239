package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The VMs that a host lists itself. The gate reads them so as not to allow a second start of a VM that still runs.
 *
 * @param complete false when the host could not list them all: it may then have any VM
 * @param imageLockMs how long a storage would keep their image locks after the host's death; null if none would
 */
public record OwnVms(
        List<StatusMessage.Vm> vms,
        boolean complete,
        @Nullable Long imageLockMs) {
    public OwnVms {
        vms = List.copyOf(vms);
    }

    public Optional<StatusMessage.Vm> find(VmId vm) {
        return vms.stream().filter(own -> own.vm().equals(vm)).findFirst();
    }
}
