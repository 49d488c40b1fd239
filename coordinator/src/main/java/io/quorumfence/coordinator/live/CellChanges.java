package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.AgentTrack;
import io.quorumfence.coordinator.core.CellAlerts;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.CellView.Sight;
import io.quorumfence.coordinator.core.Evidence;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.HostSentences;
import io.quorumfence.coordinator.core.VmRefs;
import io.quorumfence.coordinator.core.condition.AlertGroups;
import io.quorumfence.coordinator.core.condition.CellConditions;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.condition.IncidentChange;
import io.quorumfence.coordinator.core.condition.IncidentChange.Kind;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.core.status.RecordView.ClaimView;
import io.quorumfence.coordinator.store.EventLog.Event;
import io.quorumfence.coordinator.view.Alert;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.Incident;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the changes of one cell's incidents into events, and adds those of its agents, alerts and fence claims. */
public final class CellChanges {
    /** Observers named in one event. In a large cell the others would say the same. */
    private static final int WITNESSES_MAX = 5;

    private final CellConditions own = new CellConditions();
    private final Set<HostId> unreachable = new HashSet<>();
    private final Set<HostId> suspected = new HashSet<>();
    private Map<List<Object>, Alert> alerts = Map.of();
    private @Nullable RecordView newest;
    private Map<String, Incident> incidents = Map.of();

    /** What changed since the last call. The first call reports hosts and standing problems, but no past claims. */
    public List<Event> next(CellPicture picture, List<IncidentChange> tracked) {
        CellView view = picture.view();
        incidents = picture.status().incidents().stream().collect(Collectors.toMap(Incident::host, one -> one));
        List<Event> events = new ArrayList<>(events(tracked, false));
        view.state().agents().forEach((host, track) -> {
            if (track.latest() != null && view.assessment(host).belongs()) {
                agent(view.assessment(host), track, events);
                suspicion(view.assessment(host), events);
            }
        });
        alerts(picture, events);
        view.record().ifPresent(record -> claims(record, events));
        events.addAll(events(tracked, true));
        return events;
    }

    static List<Event> events(List<IncidentChange> changes, boolean ofVms) {
        return changes.stream()
                .filter(one -> (one.vm() != null) == ofVms)
                .map(one -> new Event(
                        one.kind().word(),
                        one.host(),
                        one.vm(),
                        one.text(),
                        one.evidence(),
                        one.incident(),
                        one.atMs()))
                .toList();
    }

    private Event ofHost(Kind kind, HostId host, String text, List<Evidence> evidence) {
        Incident incident = incidents.get(host.value());
        return new Event(kind.word(), host, null, text, evidence, incident == null ? null : incident.id());
    }

    public boolean hasNewClaims(RecordView record) {
        return newest != null
                && record.version() > newest.version()
                && !record.claims().equals(newest.claims());
    }

    /** Whether the host has failed or stopped answering, and is not back. */
    public boolean isDown(HostId host) {
        return incidents.containsKey(host.value()) || unreachable.contains(host);
    }

    private void suspicion(HostAssessment host, List<Event> events) {
        HostId id = host.host();
        if (host.suspectedBy().isEmpty()) {
            suspected.remove(id);
        } else if (suspected.add(id)) {
            List<Evidence> evidence = host.sights().stream()
                    .filter(sight -> sight.view().suspected())
                    .limit(WITNESSES_MAX)
                    .flatMap(CellChanges::silence)
                    .toList();
            String text = "No heartbeat from " + id + " on any storage or network.";
            events.add(ofHost(Kind.SUSPECTED, id, text, evidence));
        }
    }

    /** Only this coordinator may miss the agent, so that is no incident. An agent that has not started is no news. */
    private void agent(HostAssessment host, AgentTrack track, List<Event> events) {
        HostId id = host.host();
        if (host.state() == HostState.UNREACHABLE && track.lastAnswer() != null && unreachable.add(id)) {
            events.add(new Event("unreachable", id, "The agent of " + id + " does not answer a coordinator."));
        } else if (host.answers() && unreachable.remove(id)) {
            events.add(new Event("reachable", id, "The agent of " + id + " answers again."));
        }
    }

    private static Stream<Evidence> silence(Sight sight) {
        HostView seen = sight.view();
        String who = sight.observer().value();
        return Stream.concat(
                Stream.of(new Evidence(who, seen.host(), "last heartbeat on a storage", null, seen.storageAgeMs())),
                seen.planes().stream()
                        .map(plane -> new Evidence(who, seen.host(), "last message", plane.plane(), plane.ageMs())));
    }

    /** Leaves out the alert that every peer of a silent host raises: it concerns that host, which has its own event. */
    public static Stream<AgentStatus.Alert> ownAlerts(AgentStatus status) {
        return status.alerts().stream().filter(alert -> !CellAlerts.repeatsState(alert.code()));
    }

    /** The alerts of an agent that does not answer are not cleared: nothing is known of them. */
    private void alerts(CellPicture picture, List<Event> events) {
        CellView view = picture.view();
        Map<List<Object>, Alert> now = new LinkedHashMap<>();
        alerts.forEach((key, alert) -> {
            if (alert.raisedBy().stream()
                    .allMatch(host -> view.answering(new HostId(host)).isEmpty())) {
                now.put(key, alert);
            }
        });
        List<Alert> raised = CellAlerts.raised(view, VmRefs.listed(view.state())).stream()
                .filter(alert -> !CellConditions.isFolded(alert, picture.status()))
                .toList();
        for (Alert alert : AlertGroups.ofVms(raised)) {
            // A group that grows is not a new alert.
            List<?> vms = alert.vms().size() > AlertGroups.SINGLES_MAX ? List.of() : alert.vms();
            now.put(List.of(alert.code(), String.valueOf(alert.host()), vms), alert);
        }
        now.forEach((key, alert) -> {
            if (!alerts.containsKey(key)) {
                events.add(event("alert", alert, alert.line() + " [" + alert.code() + "]"));
            }
        });
        alerts.forEach((key, alert) -> {
            if (!now.containsKey(key)) {
                events.add(event("alert-cleared", alert, "Cleared: " + alert.line() + " [" + alert.code() + "]"));
            }
        });
        alerts = now;
    }

    /** An event needs a host, so one about the whole cell is filed under the agent that relays it. */
    private static Event event(String kind, Alert alert, String text) {
        return new Event(
                kind,
                new HostId(Objects.requireNonNullElse(
                        alert.host(), alert.raisedBy().get(0))),
                alert.vms().size() == 1 ? VmId.of(alert.vms().get(0).vm()) : null,
                text,
                List.of());
    }

    private void claims(RecordView record, List<Event> events) {
        RecordView known = Objects.requireNonNullElse(newest, record);
        List<ClaimView> before = known.claims();
        newest = record;
        for (ClaimView claim : record.claims()) {
            if (before.stream().noneMatch(old -> old.token().equals(claim.token()) && old.stage() == claim.stage())) {
                events.add(describe(claim));
            }
        }
    }

    private Event describe(ClaimView claim) {
        HostId host = claim.suspect();
        String claimer = Objects.toString(claim.claimer(), "a peer");
        if (claim.stage() == ClaimStage.PROVEN) {
            String text = host + " is fenced: " + HostSentences.fencingMethod(claim) + ".";
            return ofHost(Kind.FENCED, host, text, List.of(Evidence.of(claimer, host, claim.evidence())));
        }
        String news = switch (claim.stage()) {
            case CLAIMED -> claimer + " has begun to fence " + host;
            case POWER_INTENT -> claimer + " is about to power " + host + " off";
            default -> "Fencing of " + host + " has ended without a proof";
        };
        return ofHost(Kind.CLAIM, host, news + " (fence claim " + claim.token() + ").", List.of());
    }
}
