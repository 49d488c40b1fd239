package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.List;
import java.util.Objects;

/** The lines in which {@code qf recovery}, {@code qf plan} and a drain tell operators what becomes of each VM. */
final class RecoveryScreens {
    private RecoveryScreens() {}

    static String reason(PlannedVm vm) {
        return (vm.code().isEmpty() ? "" : vm.code() + ": ") + vm.detail();
    }

    static List<String> table(List<PlannedVm> vms) {
        Table table = new Table().row("VM", "HOST", "STATE", "TO", "REASON");
        vms.forEach(vm -> table.row(
                vm.name(),
                vm.host(),
                RecoveryRefusal.RESTARTED_PAUSED.is(vm.code()) ? "paused" : vm.state(),
                Objects.requireNonNullElse(vm.destination(), "-"),
                reason(vm)));
        return vms.isEmpty() ? List.of() : table.lines();
    }

    /** The next step, if a migration of one of these VMs was aborted. */
    static List<String> afterAbort(List<PlannedVm> vms) {
        RecoveryRefusal aborted = RecoveryRefusal.MIGRATION_ABORTED;
        List<VmRef> stuck = vms.stream()
                .filter(vm -> aborted.is(vm.code()))
                .map(vm -> new VmRef(vm.vm(), vm.name()))
                .toList();
        return stuck.isEmpty() ? List.of() : List.of("Next: " + Remedies.filled(aborted.remedy(), null, stuck));
    }

    static List<String> away(List<Recovery.AwayVm> vms) {
        Table table = new Table().row("VM", "HOST", "AWAY FROM", "STATE", "REASON");
        vms.forEach(vm -> table.row(vm.name(), vm.host(), vm.home(), vm.state(), vm.detail()));
        return vms.isEmpty() ? List.of() : table.lines();
    }
}
