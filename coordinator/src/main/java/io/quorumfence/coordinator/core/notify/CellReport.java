package io.quorumfence.coordinator.core.notify;

import io.quorumfence.coordinator.core.CellAlerts;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.OwnVms;
import io.quorumfence.coordinator.view.Alert;
import io.quorumfence.coordinator.view.HostCondition;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.Incident;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.RiskSummary;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmRef;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a cell's picture that notifications are made of.
 *
 * @param answering the hosts whose agents have answered lately and know the cell record
 * @param alerts with those that the status shows elsewhere: the hold, and VMs at risk
 * @param shuttingDown the hosts whose last answer announced a shutdown
 * @param unwritten the VMs that have just started, and have yet to complete a write
 * @param plannedStops as in {@link CellPicture}
 * @param shutdown as in {@link CellPicture}
 */
public record CellReport(
        List<Incident> incidents,
        List<HostCondition> hosts,
        Set<String> answering,
        List<VmCondition> vms,
        List<Alert> alerts,
        Set<String> shuttingDown,
        Set<String> unwritten,
        Set<String> plannedStops,
        Optional<String> shutdown) {

    public static CellReport of(CellPicture picture) {
        List<Alert> alerts = new ArrayList<>(picture.status().alerts());
        Set<String> answering = new HashSet<>();
        for (HostAssessment host : picture.view().assessments()) {
            if (host.own().isPresent() && picture.view().record().isPresent()) {
                answering.add(host.host().value());
            }
            if (host.own()
                    .map(AgentStatus::terms)
                    .filter(terms -> terms.action().equals(SelfFenceAction.SHADOW.word()))
                    .isPresent()) {
                // Every new cell has this alert until qf cell enforce.
                alerts.removeIf(alert -> AlertCode.NO_TIME_PROOF.is(alert.code())
                        && host.host().value().equals(alert.host()));
            }
        }
        picture.view()
                .hold()
                .text()
                .ifPresent(text -> alerts.add(CellAlerts.ofCell(AlertCode.FAILOVER_SUSPENDED, text)));
        RiskSummary risks = picture.status().risks();
        for (PlannedVm vm : risks.vms()) {
            String text = vm.name() + ": " + Phrases.ended(vm.detail());
            List<VmRef> vms = List.of(new VmRef(vm.vm(), vm.name()));
            alerts.add(new Alert(
                    AlertCode.RECOVERY_AT_RISK.code(), text, String.valueOf(risks.nextStep()), null, vms, List.of()));
        }
        Set<String> shuttingDown = new HashSet<>();
        picture.view().state().agents().forEach((host, track) -> {
            if (track.lastAnswer() != null && track.lastAnswer().status().shuttingDown()) {
                shuttingDown.add(host.value());
            }
        });
        return new CellReport(
                picture.status().incidents(),
                picture.status().hosts(),
                answering,
                List.copyOf(picture.vms().values()),
                alerts,
                shuttingDown,
                picture.view().assessments().stream()
                        .flatMap(host -> host.own().stream())
                        .flatMap(status -> status.own().vms().stream())
                        .filter(OwnVms.OwnVm::awaitsWrite)
                        .map(vm -> vm.vm().toString())
                        .collect(Collectors.toSet()),
                picture.plannedStops(),
                picture.shutdown());
    }

    /** A coordinator that is cut off would otherwise report all other hosts as failed. */
    boolean seesCell() {
        return !answering.isEmpty() && answering.size() >= silent().size();
    }

    /** The hosts that should answer, and do not. */
    List<String> silent() {
        return hosts.stream()
                .filter(host -> !Set.of(HostState.FENCED, HostState.SHUT_DOWN, HostState.EXPECTED)
                        .contains(host.state()))
                .map(HostCondition::host)
                .filter(host -> !answering.contains(host))
                .toList();
    }

    /** When hosts shut down together, no agent may be left to show that in the record. */
    boolean isPoweredDown() {
        return shuttingDown.containsAll(silent()) && vms.stream().allMatch(VmDrafts::runs);
    }

    /** From {@code qf cell shutdown} until the hosts have had their time to boot. */
    boolean isOffOnPurpose() {
        return shutdown.isPresent()
                || vms.stream()
                        .anyMatch(vm -> RecoveryRefusal.CELL_SHUTDOWN.is(vm.code())
                                || RecoveryRefusal.CELL_STARTING.is(vm.code()));
    }

    Optional<HostCondition> host(String name) {
        return hosts.stream().filter(host -> host.host().equals(name)).findFirst();
    }

    HostState state(String host) {
        return host(host).map(HostCondition::state).orElse(HostState.REMOVED);
    }

    boolean hasIncident(@Nullable String host) {
        return incidents.stream().anyMatch(incident -> incident.host().equals(host));
    }

    boolean hasFailure() {
        return incidents.stream().anyMatch(incident -> !incident.planned());
    }

    boolean isOnHold() {
        return alerts.stream().anyMatch(alert -> AlertCode.FAILOVER_SUSPENDED.is(alert.code()));
    }
}
