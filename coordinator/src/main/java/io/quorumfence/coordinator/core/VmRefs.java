package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.view.VmRef;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.VmNames;
import java.util.Optional;

/** The names of VMs, as far as the coordinator knows them. */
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
