package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The VMs that a coordinator lists, stopped ones too, for finding them by an operator's words. Pure. */
record KnownVms(List<VmCondition> all) {
    static final String PATH = "/v1/vms?stopped=true";

    static KnownVms of(VmListing listing, @Nullable String cell) {
        return new KnownVms(listing.cells().stream()
                .filter(one -> cell == null || one.cell().equals(cell))
                .flatMap(one -> one.vms().stream())
                .toList());
    }

    /** By UUID or name. As in the API, a stopped VM's name counts only if no other VM has it. */
    List<VmCondition> find(String word) {
        Optional<String> uuid = VmUuid.parse(word).map(VmId::toString);
        List<VmCondition> found = all.stream()
                .filter(vm ->
                        uuid.map(vm.vm()::equals).orElseGet(() -> vm.name().equals(word)))
                .toList();
        List<VmCondition> present =
                found.stream().filter(vm -> vm.state() != VmState.STOPPED).toList();
        return present.isEmpty() ? found : present;
    }
}
