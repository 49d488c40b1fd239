package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.StorageOutlook;
import io.quorumfence.coordinator.core.condition.PlannedVms;
import io.quorumfence.coordinator.core.recovery.MigrationEstimate;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.ReturnOutlook;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Recovery;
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
        String cell = view.state().cell().value();
        if (loop == null) {
            return new Recovery.CellRecovery(
                    cell,
                    "off",
                    true,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    StorageOutlook.of(view).answers());
        }
        return cell(view, loop.planner(), loop.outlooks());
    }

    /** Pure. */
    public static Recovery.CellRecovery cell(CellView view, Planner planner, List<VmOutlook> outlooks) {
        String cell = view.state().cell().value();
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
                                estimate(planner, drain.host(), outlooks)))
                        .toList(),
                PlannedVms.of(outlooks, planner.catalog()).stream()
                        .map(vm -> byEvidence(vm, away))
                        .toList(),
                planner.returns().stream().map(RecoveryViews::away).toList(),
                PlannedVms.migrations(planner),
                StorageOutlook.of(view).answers());
    }

    /** Null if none of the host's VMs is to migrate. */
    static Recovery.@Nullable Estimate estimate(Planner planner, HostId host, List<VmOutlook> outlooks) {
        MigrationEstimate estimate = planner.estimate(host, outlooks);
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
        if (!vm.state().equals(VmOutlook.Phase.RUNNING.word()) || !away.contains(vm.host())) {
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

    private static Recovery.AwayVm away(ReturnOutlook vm) {
        return new Recovery.AwayVm(
                vm.entry().vm().toString(),
                vm.entry().profile().name(),
                vm.entry().at().host().value(),
                vm.home().value(),
                vm.state().name().toLowerCase(Locale.ROOT),
                vm.detail());
    }
}
