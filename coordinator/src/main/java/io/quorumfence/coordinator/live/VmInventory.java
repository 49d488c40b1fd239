package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.AgentReport.Answered;
import io.quorumfence.coordinator.core.AgentTrack;
import io.quorumfence.coordinator.core.CellState;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.status.OwnVms.OwnVm;
import io.quorumfence.model.HostId;
import java.util.List;
import java.util.stream.Stream;

/** The VMs of each host. A silent host keeps its last known VMs until another host lists them. */
public final class VmInventory {
    private VmInventory() {}

    public static List<OwnVm> of(HostId host, CellView view) {
        return view.answering(host)
                .map(status -> status.own().vms())
                .orElseGet(() -> lastListed(host, view)
                        .filter(vm -> {
                            CellState.Sighting latest = view.state().lastKnown().get(vm.vm());
                            return latest == null || latest.host().equals(host);
                        })
                        .map(vm -> new OwnVm(vm.vm(), vm.name(), 0, "unknown"))
                        .toList());
    }

    /** If the host never answered this coordinator, its last heartbeat still gives the UUIDs. */
    private static Stream<OwnVm> lastListed(HostId host, CellView view) {
        Answered last =
                view.state().agents().getOrDefault(host, AgentTrack.UNTRIED).lastAnswer();
        return last != null
                ? last.status().own().vms().stream()
                : view.sightsOf(host).stream()
                        .flatMap(sight -> sight.view().vms().vms().stream())
                        .distinct()
                        .map(vm -> new OwnVm(vm, "", 0, ""));
    }
}
