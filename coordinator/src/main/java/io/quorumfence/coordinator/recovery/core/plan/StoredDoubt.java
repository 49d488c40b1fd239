package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Why an operator has to decide which definition of a stopped VM counts. Reason and next step are sentences. */
public record StoredDoubt(String code, String reason, String nextStep) {
    /** For a host whose libvirt has another definition than the catalog. */
    public static final String CHOICE =
            "To choose the catalog's, run qf vm define VM --force on HOST. To choose the other,"
                    + " add its file in /etc/libvirt/qemu to that command."
                    + " A definition that names an older image loses the newer data.";

    public static Optional<StoredDoubt> differing(VmId vm, List<StoredVm.Copy> latest) {
        if (latest.size() < 2 || !StoredVm.differ(latest)) {
            return Optional.empty();
        }
        StoredVm.Copy first = latest.get(0);
        Optional<String> disks = latest.stream()
                .filter(other -> !other.digest().equals(first.digest()))
                .map(other -> Phrases.differentDisks(
                        "that on " + first.host(),
                        first.machine().disks(),
                        "that on " + other.host(),
                        other.machine().disks()))
                .max(Comparator.comparingInt(String::length));
        return Optional.of(new StoredDoubt(
                RecoveryRefusal.DEFINITIONS_DIFFER.code(),
                Phrases.list(latest.stream()
                                .map(copy -> copy.host().value())
                                .sorted()
                                .toList())
                        + " have differing " + (disks.isEmpty() ? "UEFI variables or TPM states" : "definitions")
                        + " of it, and none is known to be the latest"
                        + disks.map(how -> "; " + how).orElse("") + ".",
                Remedies.filled(
                        "Compare them with qf vm dumpxml VM --from HOST."
                                + " Then give --from HOST to qf vm start or qf vm migrate.",
                        null,
                        List.of(new VmRef(vm.toString(), first.profile().name())))));
    }

    public static Optional<StoredDoubt> held(Catalog catalog, VmId vm, StoredVm.Copy copy) {
        return catalog.hold(vm, copy).map(hold -> of(hold, catalog, vm, copy));
    }

    public static StoredDoubt of(Machine.Hold hold, Catalog catalog, VmId vm, StoredVm.Copy copy) {
        return new StoredDoubt(
                hold.code(),
                "Its definition may be out of date: " + Phrases.ended(hold.why()),
                Remedies.filled(
                        remedy(hold),
                        catalog.isBehind(vm).or(hold::missedHost).orElse(copy.host()),
                        List.of(new VmRef(vm.toString(), copy.profile().name()))));
    }

    private static String remedy(Machine.Hold hold) {
        if (RecoveryRefusal.DEFINITIONS_DIFFER.is(hold.code())) {
            return CHOICE;
        }
        return switch (hold.code()) {
            case Machine.Hold.UNDEFINED ->
                "If it was deleted, run qf vm forget VM --definition. If not, qf vm start VM --force starts it"
                        + " from its last known definition, which can lose data.";
            default ->
                "Boot HOST if it is down, or define the VM as it last was with qf vm edit VM --force. To use the"
                        + " last known definition, which can lose data, run qf vm start VM --force.";
        };
    }
}
