package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.condition.CellConditions;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.recovery.Risks;
import io.quorumfence.coordinator.core.status.OwnVms;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;

/** The VMs of each host. A silent host keeps its last known VMs until another host lists them. */
public final class VmInventory {
    private VmInventory() {}

    /** The live page shows {@link CellPicture#vms} instead. */
    public static List<OwnVms.OwnVm> of(HostId host, CellView view) {
        return view.answering(host)
                .map(status -> status.own().vms())
                .orElseGet(() -> new CellConditions()
                        .next(view, Optional.empty(), Risks.NONE).vms().values().stream()
                                .filter(vm -> vm.host().equals(host.value()))
                                .map(vm -> new OwnVms.OwnVm(VmId.of(vm.vm()), vm.name(), 0, "unknown"))
                                .toList());
    }
}
