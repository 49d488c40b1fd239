package io.quorumfence.coordinator.status;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.AgentTrack;
import io.quorumfence.coordinator.cell.core.CellAlerts;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.status.core.AlertGroups;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.HostSentences;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the changes of one cell's incidents into events, and adds those of its agents, alerts and fence claims. */
public final class CellChanges {
    /** Observers named in one event. In a large cell the others would say the same. */
    private static final int WITNESSES_MAX = 5;

    /** A busy agent misses some polls, and a restarted one does too. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(15);

    private final Map<HostId, Long> silentSinceNs = new HashMap<>();
    private final Set<HostId> unreachable = new HashSet<>();
    private final Set<HostId> suspected = new HashSet<>();
    private List<Alert> alerts = List.of();
    private @Nullable RecordMessage newest;
    private Map<String, Incident> incidents = Map.of();

    /** What changed since the last call. The first call reports hosts and standing problems, but no past claims. */
    public List<CellEvent> next(CellPicture picture, List<CellEvent> tracked) {
        CellView view = picture.view();
        incidents = picture.status().incidents().stream().collect(Collectors.toMap(Incident::host, one -> one));
        List<CellEvent> events = new ArrayList<>(events(tracked, false));
        view.state().agents().forEach((host, track) -> {
            if (track.latest() != null && view.assessment(host).belongs()) {
                agent(view.assessment(host), track, view.nowNs(), events);
                suspicion(view.assessment(host), events);
            }
        });
        alerts(picture, events);
        view.record().ifPresent(record -> claims(record, events));
        events.addAll(events(tracked, true));
        return events;
    }

    private static List<CellEvent> events(List<CellEvent> changes, boolean ofVms) {
        return changes.stream().filter(one -> (one.vm() != null) == ofVms).toList();
    }

    private CellEvent ofHost(Kind kind, HostId host, String text, List<Evidence> evidence) {
        Incident incident = incidents.get(host.value());
        return new CellEvent(kind.word(), host, null, text, evidence, incident == null ? null : incident.id(), null);
    }

    public boolean hasNewClaims(RecordMessage record) {
        return newest != null
                && record.version() > newest.version()
                && !record.claims().equals(newest.claims());
    }

    /** Whether the host has failed or stopped answering, and is not back. */
    public boolean isDown(HostId host) {
        return incidents.containsKey(host.value()) || silentSinceNs.containsKey(host);
    }

    private void suspicion(HostAssessment host, List<CellEvent> events) {
        HostId id = host.host();
        if (host.suspectedBy().isEmpty()) {
            suspected.remove(id);
        } else if (suspected.add(id)) {
            List<Evidence> evidence = host.views().stream()
                    .filter(seen -> seen.view().suspected())
                    .limit(WITNESSES_MAX)
                    .flatMap(CellChanges::silence)
                    .toList();
            String text = "No heartbeat from " + id + " on any storage or network.";
            events.add(ofHost(Kind.SUSPECTED, id, text, evidence));
        }
    }

    /** Only this coordinator may miss the agent, so that is no incident. An agent that has not started is no news. */
    private void agent(HostAssessment host, AgentTrack track, long nowNs, List<CellEvent> events) {
        HostId id = host.host();
        if (host.answers()) {
            silentSinceNs.remove(id);
        }
        if (host.state() == HostState.UNREACHABLE
                && track.lastAnswer() != null
                && nowNs - silentSinceNs.computeIfAbsent(id, any -> nowNs) >= SILENCE_NS
                && unreachable.add(id)) {
            events.add(new CellEvent("unreachable", id, "The agent of " + id + " does not answer a coordinator."));
        } else if (host.answers() && unreachable.remove(id)) {
            events.add(new CellEvent("reachable", id, "The agent of " + id + " answers again."));
        }
    }

    private static Stream<Evidence> silence(ObserverView observed) {
        HostView seen = observed.view();
        String who = observed.observer().value();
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
    private void alerts(CellPicture picture, List<CellEvent> events) {
        CellView view = picture.view();
        List<Alert> now =
                new ArrayList<>(AlertGroups.ofVms(CellAlerts.raised(view, VmRefs.listed(view.state())).stream()
                        .filter(alert -> !CellConditions.isFolded(alert, picture.status()))
                        .toList()));
        withoutMatch(now, alerts).forEach(alert -> events.add(event("alert", alert, alert.lineWithCode())));
        for (Alert alert : withoutMatch(alerts, now)) {
            if (alert.raisedBy().stream()
                    .allMatch(host -> view.answering(new HostId(host)).isEmpty())) {
                now.add(alert);
            } else {
                events.add(event("alert-cleared", alert, "Cleared: " + alert.lineWithCode()));
            }
        }
        alerts = now;
    }

    /** An alert stays the same one while its text or its list of VMs changes, unless no VM of that list is left. */
    private static List<Alert> withoutMatch(List<Alert> alerts, List<Alert> others) {
        Function<Alert, String> subject = alert -> alert.code() + " " + alert.host();
        Map<String, List<Alert>> bySubject = others.stream().collect(Collectors.groupingBy(subject));
        Set<List<Object>> told = new HashSet<>();
        return alerts.stream()
                .filter(alert -> bySubject.getOrDefault(subject.apply(alert), List.of()).stream()
                        .noneMatch(other -> alert.vms().isEmpty()
                                || other.vms().isEmpty()
                                || !Collections.disjoint(ids(alert), ids(other))))
                .filter(alert -> told.add(List.of(subject.apply(alert), alert.vms())))
                .toList();
    }

    private static Set<String> ids(Alert alert) {
        return alert.vms().stream().map(VmRef::vm).collect(Collectors.toSet());
    }

    /** An event needs a host, so one about the whole cell is filed under the agent that relays it. */
    private static CellEvent event(String kind, Alert alert, String text) {
        return new CellEvent(
                kind,
                new HostId(Objects.requireNonNullElse(
                        alert.host(), alert.raisedBy().get(0))),
                alert.vms().size() == 1 ? VmId.of(alert.vms().get(0).vm()) : null,
                text,
                List.of());
    }

    private void claims(RecordMessage record, List<CellEvent> events) {
        RecordMessage known = Objects.requireNonNullElse(newest, record);
        List<ClaimView> before = known.claims();
        newest = record;
        for (ClaimView claim : record.claims()) {
            if (before.stream().noneMatch(old -> old.token().equals(claim.token()) && old.stage() == claim.stage())) {
                events.add(describe(claim));
            }
        }
    }

    private CellEvent describe(ClaimView claim) {
        HostId host = claim.suspect();
        String claimer = Objects.toString(claim.claimer(), "a peer");
        if (claim.stage() == ClaimStage.PROVEN) {
            String text = HostSentences.fenced(claim);
            return ofHost(Kind.FENCED, host, text, List.of(Evidence.of(claimer, host, claim.evidenceText())));
        }
        String news = switch (claim.stage()) {
            case CLAIMED -> claimer + " has begun to fence " + host;
            case POWER_INTENT -> claimer + " is about to power " + host + " off";
            default -> "Fencing of " + host + " has ended without a proof";
        };
        return ofHost(Kind.CLAIM, host, news + " (fence claim " + claim.token() + ").", List.of());
    }
}
