package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.Remedies;
import io.quorumfence.coordinator.view.VmRef;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import java.util.List;
import java.util.Optional;

/** Why an operator has to decide which definition of a stopped VM counts. Reason and next step are sentences. */
public record StoredDoubt(String code, String reason, String nextStep) {
    public static Optional<StoredDoubt> differing(VmId vm, List<StoredVm.Copy> latest) {
        if (latest.size() < 2 || !StoredVm.differ(latest)) {
            return Optional.empty();
        }
        boolean isSameXml =
                latest.stream().map(StoredVm.Copy::digest).distinct().count() == 1;
        String name = latest.get(0).profile().name();
        return Optional.of(new StoredDoubt(
                RecoveryRefusal.DEFINITIONS_DIFFER.code(),
                Phrases.list(latest.stream()
                                .map(copy -> copy.host().value())
                                .sorted()
                                .toList())
                        + " have differing " + (isSameXml ? "UEFI variables or TPM states" : "definitions")
                        + " of it, and none is known to be the latest.",
                Remedies.filled(
                        RecoveryRefusal.DEFINITIONS_DIFFER.remedy(), null, List.of(new VmRef(vm.toString(), name)))));
    }

    public static Optional<StoredDoubt> held(Catalog catalog, VmId vm, StoredVm.Copy copy) {
        return catalog.hold(vm, copy)
                .map(hold -> new StoredDoubt(
                        hold.code(),
                        "Its definition may be out of date: " + hold.why() + ".",
                        Remedies.filled(
                                hold.code().equals(Machine.Hold.UNDEFINED)
                                        ? "If it was deleted, run qf vm forget VM --definition."
                                                + " If not, run qf vm start VM --force."
                                        : "Boot HOST. To use the last known definition, which can lose data,"
                                                + " run qf vm start VM --force.",
                                catalog.isBehind(vm).orElse(copy.host()),
                                List.of(new VmRef(vm.toString(), copy.profile().name())))));
    }
}
