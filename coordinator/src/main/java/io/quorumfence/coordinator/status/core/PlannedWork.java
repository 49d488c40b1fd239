package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Raises an alert when a reboot, a drain or a shutdown takes too long. Each deadline counts from a stored wall time, so
 * all coordinators agree, also after a restart: the incident, the drain, or the last report of {@code qf cell reboot}.
 */
final class PlannedWork {
    /** A large server's firmware can take ten minutes. */
    private static final long BOOT_MS = TimeUnit.MINUTES.toMillis(15);

    /** For work that an operator has announced with a drain. */
    private static final long MAINTENANCE_MS = TimeUnit.HOURS.toMillis(4);

    /** A running {@code qf cell reboot} reports every two minutes, however long it waits. */
    private static final long SILENT_MS = TimeUnit.MINUTES.toMillis(5);

    private @Nullable Event round;
    private Optional<String> progress = Optional.empty();

    static boolean isDrainedForReboot(HostId host, Catalog catalog) {
        return catalog.drain(host)
                .filter(drain -> drain.drained() && drain.why().equals(RebootRound.WHY))
                .isPresent();
    }

    /** The UUIDs of the VMs that await a restart after an orderly shutdown. */
    static Set<String> stopped(Catalog catalog) {
        return catalog.wanted().stream()
                .filter(entry -> entry.state() == VmEntry.State.LOST
                        && catalog.origin(entry).leavesForMaintenance(entry))
                .map(entry -> entry.vm().toString())
                .collect(Collectors.toSet());
    }

    /** False if the event is no report of {@code qf cell reboot}. */
    boolean recall(Event event) {
        boolean isReport = RebootState.of(event.kind()).isPresent();
        if (isReport && (round == null || event.atMs() > round.atMs())) {
            round = event;
        }
        return isReport;
    }

    /** The step of a round that was running at the last call of {@link #overdue}. */
    Optional<String> progress() {
        return progress;
    }

    List<Alert> overdue(CellView view, List<IncidentTracker.Open> incidents, Catalog catalog, long nowMs) {
        List<Alert> alerts = new ArrayList<>();
        boolean isRoundOpen = ofRound(incidents, nowMs, alerts);
        for (IncidentTracker.Open incident : incidents) {
            HostId host = incident.host;
            long awayMs = nowMs - incident.record.lastSeenMs();
            boolean isMaintained = catalog.isDrained(host) && !isDrainedForReboot(host, catalog);
            // A further drain tells that an operator still has the host in mind.
            boolean isLate = isMaintained
                    ? Math.min(awayMs, drainedMs(host, catalog, nowMs)) > MAINTENANCE_MS
                    : awayMs > BOOT_MS;
            if (isLate && incident.record.has(Kind.PLANNED) && !incident.record.has(Kind.HOST_UP)) {
                String text = host + " was shut down " + (incident.isDated ? "" : "at least ") + Phrases.roughly(awayMs)
                        + " ago and is not back.";
                alerts.add(alert(AlertCode.HOST_OVERDUE, host, text));
            }
        }
        for (HostAssessment host : view.assessments()) {
            HostId id = host.host();
            long drainedMs = drainedMs(id, catalog, nowMs);
            if (host.state() == HostState.UP
                    && drainedMs > MAINTENANCE_MS
                    && !(isRoundOpen && isDrainedForReboot(id, catalog))) {
                String text = id + " has been drained for " + Phrases.roughly(drainedMs) + ", and takes no VMs.";
                alerts.add(alert(AlertCode.DRAIN_OVERDUE, id, text));
            }
        }
        return alerts;
    }

    /** Whether a round is running or halted. */
    private boolean ofRound(List<IncidentTracker.Open> incidents, long nowMs, List<Alert> alerts) {
        progress = Optional.empty();
        Event last = round;
        if (last == null || last.kind().equals(RebootState.REBOOT_ENDED.word())) {
            return false;
        }
        HostId host = new HostId(last.host());
        // The command is silent while it reboots its own host, which has a deadline of its own.
        boolean isBooting = incidents.stream().anyMatch(one -> one.host.equals(host) && one.record.has(Kind.PLANNED));
        if (last.kind().equals(RebootState.REBOOT_HALTED.word())) {
            alerts.add(alert(AlertCode.REBOOT_HALTED, host, last.text()));
        } else if (nowMs - last.atMs() > SILENT_MS && !isBooting) {
            String text = "qf cell reboot has not reported for " + Phrases.roughly(nowMs - last.atMs())
                    + ", so it was probably killed. Its last report: " + last.text();
            alerts.add(alert(AlertCode.REBOOT_HALTED, host, text));
        } else {
            progress = Optional.of(last.text());
        }
        return true;
    }

    /** A drain's revision is the wall time of the order. */
    private static long drainedMs(HostId host, Catalog catalog, long nowMs) {
        return catalog.drain(host)
                .filter(Catalog.Drain::drained)
                .map(drain -> nowMs - drain.revision())
                .orElse(0L);
    }

    private static Alert alert(AlertCode code, HostId host, String text) {
        return new Alert(
                code.code(), text, Remedies.ofAlert(code.code(), host, List.of()), host.value(), List.of(), List.of());
    }
}
