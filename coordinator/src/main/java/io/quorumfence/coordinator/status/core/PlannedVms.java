package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.MigrationProgress;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Policy;
import io.quorumfence.coordinator.protocol.RiskSummary;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The planner's statuses as the API shows them. */
public final class PlannedVms {
    /** The page gets the risks every second; {@code /v1/recovery} has all VMs. */
    private static final int RISKS_MAX = 50;

    private PlannedVms() {}

    static RiskSummary risks(Risks risks, String nextStep) {
        return new RiskSummary(
                risks.atRisk().size(),
                risks.accepted(),
                risks.byOlderAgents(),
                risks.atRisk().stream()
                        .limit(RISKS_MAX)
                        .map(vm -> of(vm, null, null))
                        .toList(),
                nextStep);
    }

    static Optional<Alert> ruleAlert(Planner planner) {
        AlertCode code = AlertCode.PLACEMENT_RULE;
        return Optional.of(planner.breakingRules())
                .filter(names -> !names.isEmpty())
                .map(names -> "A strict placement rule is broken for " + Phrases.some(names) + ".")
                .map(text -> new Alert(code.code(), text, code.remedy(), null, List.of(), List.of()));
    }

    public static List<PlannedVm> of(List<VmStatus> statuses, Catalog catalog) {
        return statuses.stream()
                .map(vm -> catalog.vm(vm.vm())
                        .map(entry -> of(vm, entry.profile().memoryMiB(), policy(catalog.policy(entry), catalog)))
                        .orElseGet(() -> of(vm, null, null)))
                .toList();
    }

    private static PlannedVm of(VmStatus vm, @Nullable Long memoryMiB, @Nullable Policy policy) {
        return new PlannedVm(
                vm.vm().toString(),
                vm.name(),
                vm.host().value(),
                vm.phase().word(),
                vm.code(),
                vm.detail(),
                Objects.toString(vm.destination(), null),
                memoryMiB,
                policy);
    }

    /** The migrations that are sending memory. */
    public static List<MigrationProgress> migrations(Planner planner) {
        return planner.statuses().stream()
                .flatMap(vm -> planner.transfer(vm).stream()
                        .map(transfer -> new MigrationProgress(
                                vm.vm().toString(),
                                vm.name(),
                                vm.host().value(),
                                String.valueOf(vm.destination()),
                                transfer.totalBytes(),
                                transfer.remainingBytes(),
                                transfer.bytesPerSecond(),
                                transfer.dirtyBytesPerSecond(),
                                transfer.throttlePercent(),
                                transfer.elapsedMs(),
                                transfer.sinceProgressMs(),
                                transfer.leftMs())))
                .toList();
    }

    public static Policy policy(VmPolicy policy, Catalog catalog) {
        return new Policy(
                policy.restartOrDefault(),
                policy.priorityOrDefault(),
                policy.hostsOrDefault().stream().map(HostId::value).toList(),
                policy.apartOrDefault(),
                policy.maxRestartsOrDefault(),
                policy.acceptRiskOrDefault(),
                policy.afterOrDefault().stream()
                        .map(catalog.dependencies()::shown)
                        .toList(),
                policy.afterTimeoutOrDefault(),
                policy.readyOrDefault(),
                policy.resetAfterOrDefault(),
                policy.togetherOrDefault(),
                policy.spreadOrDefault(),
                policy.preferOrDefault().stream().map(HostId::value).toList(),
                policy.maintenanceOrDefault().word());
    }
}
