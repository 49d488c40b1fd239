package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.VmNames;
import java.util.Optional;

/** Finds the names of VMs, so that alerts and verdicts show operators a name, and a UUID only if none is known. */
public final class VmRefs {
    private VmRefs() {}

    /** The names in the hosts' lists, now or earlier. */
    public static VmNames listed(CellState cell) {
        return vm -> Optional.ofNullable(cell.lastKnown().get(vm))
                .map(CellState.Sighting::name)
                .filter(name -> !name.isEmpty());
    }

    public static VmRef of(VmNames names, VmId vm) {
        return new VmRef(vm.toString(), names.of(vm).orElseGet(vm::toString));
    }
}
