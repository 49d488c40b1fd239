package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.StorageStatus;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.status.core.PlannedVms;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.Catalog;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The public form of recovery's state. Coordinators never hold a VM's definition, so none can appear here. */
public final class RecoveryViews {
    private RecoveryViews() {}

    static Recovery.CellRecovery cell(CellView view, @Nullable RecoveryLoop loop) {
        String cell = view.cell().value();
        if (loop == null) {
            return new Recovery.CellRecovery(
                    cell,
                    "off",
                    true,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    StorageStatus.of(view).answers());
        }
        return cell(view, loop.planner(), loop.statuses());
    }

    /** Pure. */
    public static Recovery.CellRecovery cell(CellView view, Planner planner, List<VmStatus> statuses) {
        String cell = view.cell().value();
        Set<String> away = view.hosts().stream()
                .filter(host -> view.assessment(host).state() == HostState.AGENT_AWAY)
                .map(HostId::value)
                .collect(Collectors.toSet());
        return new Recovery.CellRecovery(
                cell,
                planner.settings().mode().name().toLowerCase(Locale.ROOT),
                planner.isCurrent(),
                view.hosts().stream()
                        .flatMap(host -> planner.catalog().drain(host).stream())
                        .filter(Catalog.Drain::drained)
                        .map(drain -> new Recovery.DrainedHost(
                                drain.host().value(),
                                drain.by(),
                                drain.why(),
                                planner.shutOff(drain.host()).orElse(null),
                                estimate(planner, drain.host(), statuses)))
                        .toList(),
                PlannedVms.of(statuses, planner.catalog()).stream()
                        .map(vm -> byEvidence(vm, away))
                        .toList(),
                planner.returns().stream().map(RecoveryViews::away).toList(),
                PlannedVms.migrations(planner),
                StorageStatus.of(view).answers());
    }

    /** Null if none of the host's VMs is to migrate. */
    static Recovery.@Nullable Estimate estimate(Planner planner, HostId host, List<VmStatus> statuses) {
        MigrationEstimate estimate = planner.estimate(host, statuses);
        return estimate.durationMs() == 0
                ? null
                : new Recovery.Estimate(
                        estimate.durationMs(),
                        estimate.bytes(),
                        estimate.bytesPerSecond(),
                        estimate.basis().name().toLowerCase(Locale.ROOT));
    }

    /** The catalog keeps a VM as running until its host's agent says otherwise. */
    private static PlannedVm byEvidence(PlannedVm vm, Set<String> away) {
        if (!vm.state().equals(VmStatus.Phase.RUNNING.word()) || !away.contains(vm.host())) {
            return vm;
        }
        return new PlannedVm(
                vm.vm(),
                vm.name(),
                vm.host(),
                "unknown",
                AlertCode.AGENT_AWAY.code(),
                "its host has no running agent",
                null,
                vm.memoryMiB(),
                vm.policy());
    }

    private static Recovery.AwayVm away(ReturnStatus vm) {
        return new Recovery.AwayVm(
                vm.entry().vm().toString(),
                vm.entry().profile().name(),
                vm.entry().at().host().value(),
                vm.home().value(),
                vm.state().name().toLowerCase(Locale.ROOT),
                vm.detail());
    }
}
