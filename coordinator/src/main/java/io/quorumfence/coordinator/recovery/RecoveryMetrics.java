package io.quorumfence.coordinator.recovery;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.CellId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lets Prometheus alert on one cell's VMs that are not recovered or are at risk. Belongs to the gate's event loop. */
final class RecoveryMetrics {
    /** Each series is made and removed on the event loop. The count has no such limit. */
    private static final int NAMED_MAX = 500;

    private final MeterRegistry meters;
    private final CellId cell;
    private final Map<Tags, Gauge> named = new HashMap<>();
    private List<VmStatus> statuses = List.of();
    private Risks risks = Risks.NONE;

    RecoveryMetrics(MeterRegistry meters, CellId cell) {
        this.meters = meters;
        this.cell = cell;
        for (VmStatus.Phase phase : VmStatus.Phase.values()) {
            Gauge.builder(
                            "quorumfence_recovery_vms",
                            () -> statuses.stream()
                                    .filter(vm -> vm.phase() == phase)
                                    .count())
                    .description("VMs by their state in recovery")
                    .tags("cell", cell.value(), "state", phase.word())
                    .register(meters);
        }
        Gauge.builder("quorumfence_recovery_vms_at_risk", () -> risks.atRisk().size())
                .description("Running VMs that would not come back after the loss of their host")
                .tag("cell", cell.value())
                .register(meters);
        Gauge.builder("quorumfence_recovery_vms_risk_accepted", () -> risks.accepted())
                .description("Running VMs that would not come back, and whose policy accepts that")
                .tag("cell", cell.value())
                .register(meters);
    }

    void update(List<VmStatus> newStatuses, Risks newRisks) {
        statuses = newStatuses;
        risks = newRisks;
        Set<Tags> due = risks.atRisk().stream()
                .limit(NAMED_MAX)
                .map(vm -> Tags.of("vm", vm.vm().toString(), "name", vm.name()))
                .collect(Collectors.toSet());
        named.forEach((tags, gauge) -> {
            if (!due.contains(tags)) {
                meters.remove(gauge);
            }
        });
        named.keySet().retainAll(due);
        due.forEach(tags -> named.computeIfAbsent(tags, this::atRisk));
    }

    private Gauge atRisk(Tags vm) {
        return Gauge.builder("quorumfence_recovery_vm_at_risk", () -> 1)
                .description("1 for a running VM (labels vm and name) that would not survive the loss of its host")
                .tags(vm.and("cell", cell.value()))
                .register(meters);
    }
}
