package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf plan --lose|--drain HOST}: shows an operator beforehand where a host's VMs would restart or migrate. */
@Command(
        name = "plan",
        description = "Where the VMs of a host would restart or migrate. Changes nothing."
                + " Exit code 1 if one would not fit, or if a storage cannot do without the host.")
final class PlanCommand extends Subcommand.InCell {
    @Option(names = "--lose", paramLabel = "HOST", description = "the host to assume lost")
    private @Nullable String lost;

    @Option(names = "--drain", paramLabel = "HOST", description = "the host to assume drained")
    private @Nullable String drained;

    @Override
    int run() {
        String host = lost == null ? drained : lost;
        if (host == null || (lost != null && drained != null)) {
            throw new CliFault(Exit.USAGE, "give either --lose HOST or --drain HOST");
        }
        Received<Recovery.LossPlan> plan = qf.get(
                (lost == null ? "/v1/plan?drain=" : "/v1/plan?lose=")
                        + Text.encoded(host)
                        + Text.inCell(cell).replace('?', '&'),
                Recovery.LossPlan.class);
        List<PlannedVm> vms = plan.value().vms();
        Table table = new Table().row("VM", "MIB", "TO", "REASON");
        vms.forEach(vm -> table.row(
                vm.name(),
                Objects.toString(vm.memoryMiB(), "?"),
                Objects.toString(vm.destination(), "-"),
                RecoveryScreens.reason(vm)));
        List<String> lines = new ArrayList<>(vms.isEmpty() ? List.of() : table.lines());
        long shutDown =
                lost == null ? vms.stream().filter(PlannedVm::shutsDownInDrain).count() : 0;
        lines.add("without " + plan.value().lose() + ": "
                + vms.stream()
                        .filter(vm -> vm.destination() != null && !vm.shutsDownInDrain())
                        .count()
                + (lost == null ? " would migrate, " : " would restart, ")
                + (shutDown == 0 ? "" : shutDown + " would shut down, ")
                + vms.stream().filter(PlannedVm::isStuck).count() + " would not fit");
        Recovery.Estimate estimate = plan.value().estimate();
        if (estimate != null) {
            lines.add("the drain takes " + MigrationLines.estimate(estimate) + "; busy guests take longer");
        }
        Text.orNone(plan.value().storages()).forEach(storage -> lines.add(storage.text()));
        if (lost == null
                && Text.orNone(plan.value().storages()).stream()
                        .anyMatch(it -> it.storage().equals("Ceph"))) {
            lines.add("if it has OSDs and will be off for 10 minutes or more, run ceph osd set-group noout "
                    + plan.value().lose() + " first, and unset-group afterwards");
        }
        plan.print(qf, lines);
        return plan.value().fits() ? Exit.OK : Exit.DEGRADED;
    }
}
