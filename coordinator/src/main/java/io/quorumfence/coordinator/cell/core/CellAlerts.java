package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Message;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.Severity;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.quorum.Quorum;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Every alert of a cell once, filed under the host and the VMs that it concerns. */
public final class CellAlerts {
    /** The conditions of VMs say the same in more detail. */
    private static final Set<String> OF_RECOVERY = Set.of(
            AlertCode.RECOVERY_AT_RISK.code(), AlertCode.RECOVERY_BLOCKED.code(), AlertCode.RECOVERY_HELD.code());

    /** Every host raises its own alert, and they are shown as one. */
    private static final Key HOLD = new Key(AlertCode.FAILOVER_SUSPENDED.code(), null, List.of(), "");

    private record Key(String code, @Nullable HostId host, List<VmId> vms, String ownText) {}

    private final CellView view;
    private final VmNames names;
    private final Map<Key, Alert> found = new LinkedHashMap<>();

    private CellAlerts(CellView view, VmNames names) {
        this.view = view;
        this.names = names;
    }

    /** The coordinator's alerts about the cell come first, then those of each host. */
    public static List<Alert> of(CellView view, FailoverStatus status, VmNames names) {
        CellAlerts alerts = new CellAlerts(view, names);
        critical(view).ifPresent(alert -> alerts.found.put(new Key(alert.code(), null, List.of(), ""), alert));
        status.warnings()
                .forEach(text -> alerts.found.put(
                        new Key(AlertCode.FAILOVER_BLOCKED.code(), null, List.of(), text),
                        ofCell(AlertCode.FAILOVER_BLOCKED, text)));
        view.hold().text().ifPresent(text -> alerts.found.put(HOLD, ofCell(AlertCode.FAILOVER_SUSPENDED, text)));
        StorageStatus.of(view)
                .alerts()
                .forEach(alert -> alerts.found.put(new Key(alert.code(), null, List.of(), alert.text()), alert));
        alerts.addRaised();
        view.assessments().stream().filter(HostAssessment::belongs).forEach(alerts::addObserved);
        return List.copyOf(alerts.found.values());
    }

    /** Only those that agents raise. */
    public static List<Alert> raised(CellView view, VmNames names) {
        CellAlerts alerts = new CellAlerts(view, names);
        alerts.addRaised();
        return List.copyOf(alerts.found.values());
    }

    /** Whether the alert only sums up what a planner says of its VMs. */
    public static boolean repeatsRecovery(String code) {
        return OF_RECOVERY.contains(code);
    }

    /** An agent raises these for a coordinator. They concern VMs, not that agent's host. */
    private static boolean isRelayed(String code) {
        return repeatsRecovery(code)
                || AlertCode.START_ORDER_TIMEOUT.is(code)
                || AlertCode.TWO_WRITERS.is(code)
                || AlertCode.JOB_FAILING.is(code);
    }

    /** Whether the alert only repeats the {@link HostState} of a host. */
    public static boolean repeatsState(String code) {
        return AlertCode.HOST_SUSPECTED.is(code);
    }

    /** Why nothing can be decided now. */
    private static Optional<Alert> critical(CellView view) {
        if (!view.hasAgents()) {
            return Optional.of(ofCell(ApiRefusal.NO_AGENTS, "No agent answers the coordinator."));
        }
        if (view.record().isEmpty()) {
            return Optional.of(ofCell(StartRefusal.NO_RECORD, "No agent has read the cell record."));
        }
        Voters voters = Voters.of(view, view.record().get());
        int fit = voters.fit();
        int counted = fit + voters.absent();
        long closed = view.assessments().stream()
                .filter(host -> host.isFit() && has(AlertCode.STORAGES_CHANGED, host))
                .count();
        if (closed > 0 && fit - closed < Quorum.blocking(counted)) {
            AlertCode code = AlertCode.STORAGES_CHANGED;
            String text = "No VM can fail over until the change of the quorum storages has finished.";
            return Optional.of(
                    new Alert(code.code(), Severity.CRITICAL, text, code.remedy(), null, List.of(), List.of()));
        }
        return counted > 0 && fit < Quorum.blocking(counted)
                ? Optional.of(ofCell(
                        AlertCode.TOO_FEW_HOSTS,
                        "Only " + fit + " of " + counted + " hosts " + Phrases.agreeing(fit, "is", "are")
                                + " up, and fencing needs " + Quorum.blocking(counted) + "."))
                : Optional.empty();
    }

    public static Alert ofCell(Message message, String text) {
        return new Alert(message.code(), text, message.remedy(), null, List.of(), List.of());
    }

    private void addRaised() {
        view.assessments().stream()
                .filter(HostAssessment::belongs)
                .forEach(host -> host.own().ifPresent(this::addRaised));
    }

    private void addRaised(AgentStatus status) {
        for (AgentStatus.Alert alert : status.alerts()) {
            // A torn entry follows most power losses, and needs no action.
            if (repeatsState(alert.code()) || AlertCode.JOURNAL_TORN.is(alert.code())) {
                continue;
            }
            if (AlertCode.FAILOVER_SUSPENDED.is(alert.code())) {
                List<String> by = List.of(status.host().value());
                found.merge(
                        HOLD,
                        alert(alert.code(), "Failover is suspended by a hold", null, List.of(), by),
                        CellAlerts::raisedByBoth);
                continue;
            }
            // An older agent names no subject.
            HostId host = alert.host() == null && !isRelayed(alert.code()) ? status.host() : alert.host();
            if (status.record() == null && host != null && !host.equals(status.host())) {
                continue; // Without the record, it does not know which peers should be up.
            }
            // Peers word the same finding about a host differently. A host's own alerts differ by their texts.
            boolean isOfNetwork = AlertCode.NETWORK_LOST.is(alert.code()) || AlertCode.NETWORK_MTU.is(alert.code());
            String ownText = status.host().equals(host) && !isOfNetwork ? alert.text() : "";
            found.merge(
                    new Key(alert.code(), host, alert.vms(), ownText),
                    alert(
                            alert.code(),
                            alert.text(),
                            host,
                            alert.vms(),
                            List.of(status.host().value())),
                    CellAlerts::raisedByBoth);
        }
    }

    private static Alert raisedByBoth(Alert first, Alert other) {
        List<String> raisedBy = Stream.concat(first.raisedBy().stream(), other.raisedBy().stream())
                .distinct()
                .toList();
        return new Alert(first.code(), first.text(), first.nextStep(), first.host(), first.vms(), raisedBy);
    }

    /** What the reports show before the host's agent raises it, or although it cannot. */
    private void addObserved(HostAssessment host) {
        if (host.selfFencing() == SelfFencing.UNAVAILABLE
                && !host.state().hasFailed()
                && !has(AlertCode.CELL_DISABLED, host)
                && !has(AlertCode.NO_TIME_PROOF, host)) {
            add(
                    AlertCode.NO_TIME_PROOF,
                    host,
                    host.host() + " cannot fence itself ("
                            + host.views().get(0).view().timeRung().reason()
                            + "). If it fails, its VMs need SSH fencing, power fencing or qf host confirm-dead");
        }
    }

    private static boolean has(AlertCode code, HostAssessment host) {
        return host.own().stream().flatMap(own -> own.alerts().stream()).anyMatch(alert -> code.is(alert.code()));
    }

    private void add(AlertCode code, HostAssessment host, String text) {
        found.put(
                new Key(code.code(), host.host(), List.of(), text),
                alert(code.code(), text, host.host(), List.of(), List.of()));
    }

    private Alert alert(String code, String text, @Nullable HostId host, List<VmId> vms, List<String> raisedBy) {
        List<VmRef> refs = vms.stream().map(vm -> VmRefs.of(names, vm)).toList();
        return new Alert(
                code,
                Phrases.ended(names.in(text)),
                AlertCode.NO_TIME_PROOF.is(code) && host != null && isInShadowMode(host)
                        ? "Shadow mode fences nothing. Run qf doctor, then qf cell enforce."
                        : Remedies.ofAlert(code, host, refs),
                host == null ? null : host.value(),
                refs,
                raisedBy);
    }

    private boolean isInShadowMode(HostId host) {
        return view.assessment(host).own().filter(AgentStatus::isInShadowMode).isPresent();
    }
}
