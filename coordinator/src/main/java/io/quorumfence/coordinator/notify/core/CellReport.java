package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.cell.core.CellAlerts;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.RiskSummary;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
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
 * @param account the cell's verdict and headline in one line
 * @param nextStep for that headline, or empty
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
        Optional<String> shutdown,
        String account,
        String nextStep) {

    public static CellReport of(CellPicture picture) {
        List<Alert> alerts = new ArrayList<>(picture.status().alerts());
        Set<String> answering = new HashSet<>();
        for (HostAssessment host : picture.view().assessments()) {
            if (host.own().isPresent() && picture.view().record().isPresent()) {
                answering.add(host.host().value());
            }
        }
        // Every new cell has this alert until qf cell enforce, and the findings have shadow mode in its place.
        alerts.removeIf(alert -> AlertCode.NO_TIME_PROOF.is(alert.code())
                && picture.status().findings().stream()
                        .noneMatch(found ->
                                found.code().equals(alert.code()) && Objects.equals(found.host(), alert.host())));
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
                        .filter(StatusMessage.Vm::awaitsWrite)
                        .map(vm -> vm.vm().toString())
                        .collect(Collectors.toSet()),
                picture.plannedStops(),
                picture.shutdown(),
                Phrases.joined(
                        "The cell is " + picture.status().verdict().word() + ":",
                        picture.status().headline()),
                picture.status().nextStep());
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
