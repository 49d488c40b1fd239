package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.AgentTrack;
import io.quorumfence.coordinator.core.CellState.Sighting;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.CellView.Sight;
import io.quorumfence.coordinator.core.Evidence;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.core.status.RecordView.ClaimView;
import io.quorumfence.coordinator.store.EventLog.Event;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares successive views of one cell and describes the differences as events. */
public final class CellChanges {
    /** Observers named in one event. In a large cell the others would say the same. */
    private static final int WITNESSES_MAX = 5;

    private final Set<HostId> down = new HashSet<>();
    private final Set<HostId> suspected = new HashSet<>();
    private final Map<HostId, Map<String, String>> alerts = new HashMap<>();
    private @Nullable RecordView newest;
    private Map<VmId, Sighting> places = Map.of();

    /** What changed since the last call. The first call reports standing problems, but no claims of the past. */
    public List<Event> next(CellView view) {
        List<Event> events = new ArrayList<>();
        view.state().agents().forEach((host, track) -> {
            boolean absent = view.record()
                    .filter(record -> record.isOut(host) || record.expected().contains(host))
                    .isPresent();
            if (track.latest() != null && !absent) {
                host(host, view, events);
                view.answering(host).ifPresent(status -> alerts(status, events));
            }
        });
        view.record().ifPresent(record -> claims(record, events));
        moves(view.state().lastKnown(), events);
        return events;
    }

    public boolean hasNewClaims(RecordView record) {
        return newest != null
                && record.version() > newest.version()
                && !record.claims().equals(newest.claims());
    }

    /** Whether the host's latest incident is still open. */
    public boolean isDown(HostId host) {
        return down.contains(host);
    }

    private void host(HostId host, CellView view, List<Event> events) {
        List<Sight> suspecting = view.sightsOf(host).stream()
                .filter(sight -> sight.view().suspected())
                .toList();
        Optional<String> trouble = trouble(host, view, !suspecting.isEmpty());
        if (trouble.isPresent() && down.add(host)) {
            events.add(new Event("host-down", host, trouble.get()));
        }
        if (suspecting.isEmpty()) {
            suspected.remove(host);
        } else if (suspected.add(host)) {
            List<Evidence> evidence = suspecting.stream()
                    .limit(WITNESSES_MAX)
                    .flatMap(CellChanges::silence)
                    .toList();
            events.add(new Event("suspected", host, null, host + " is silent on every storage and network", evidence));
        }
        Optional<AgentStatus> fit = view.answering(host).filter(AgentStatus::isFit);
        if (trouble.isEmpty() && fit.isPresent() && down.remove(host)) {
            events.add(new Event(
                    "host-up",
                    host,
                    host + " is back, in incarnation " + fit.get().counter()));
        }
    }

    /** One lost poll is no incident, nor is an agent that has not started yet. */
    private static Optional<String> trouble(HostId host, CellView view, boolean isSuspected) {
        boolean wasUp =
                view.state().agents().getOrDefault(host, AgentTrack.UNTRIED).lastAnswer() != null;
        if (view.answering(host).isEmpty()
                && (isSuspected || (wasUp && view.recent(host).isEmpty()))) {
            return Optional.of(host + " does not answer the coordinator: " + view.silence(host));
        }
        if (isSuspected) {
            return Optional.of(host + " answers the coordinator, but a peer does not see it");
        }
        return view.answering(host)
                .filter(status -> !status.isFit() && !status.phase().isArriving())
                .map(status -> host + " has lost its lease");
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
        return status.alerts().stream().filter(alert -> !alert.code().equals("host-suspected"));
    }

    private void alerts(AgentStatus status, List<Event> events) {
        HostId host = status.host();
        Map<String, String> now = new LinkedHashMap<>();
        ownAlerts(status).forEach(alert -> now.put(alert.code(), alert.text()));
        Map<String, String> before = Objects.requireNonNullElse(alerts.put(host, now), Map.of());
        now.keySet().stream()
                .filter(code -> !before.containsKey(code))
                .forEach(code -> events.add(new Event("alert", host, host + ": " + code + ": " + now.get(code))));
        before.keySet().stream()
                .filter(code -> !now.containsKey(code))
                .forEach(code -> events.add(new Event("alert-cleared", host, host + ": " + code)));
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

    private static Event describe(ClaimView claim) {
        HostId host = claim.suspect();
        String claimer = Objects.toString(claim.claimer(), "a peer");
        if (claim.stage() == ClaimStage.PROVEN) {
            return new Event(
                    "fenced",
                    host,
                    null,
                    "The VMs of " + host + " are proven stopped; fencing method: " + claim.rung(),
                    List.of(new Evidence(claimer, host, claim.evidence(), null, null)));
        }
        String stage = claim.stage().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return new Event(
                "claim", host, "Fence claim " + claim.token() + " by " + claimer + " on " + host + ": " + stage);
    }

    /** During a migration both hosts list the VM, one of them as paused. Only the one that runs it counts. */
    private void moves(Map<VmId, Sighting> known, List<Event> events) {
        Map<VmId, Sighting> next = new HashMap<>();
        known.forEach((vm, now) -> {
            Sighting before = places.getOrDefault(vm, now);
            boolean moved = now.state().equals("running") && !now.host().equals(before.host());
            next.put(vm, moved ? now : before);
            if (moved) {
                events.add(new Event(
                        "vm-moved",
                        before.host(),
                        vm,
                        "runs on " + now.host() + "; it was on " + before.host(),
                        List.of()));
            }
        });
        places = next;
    }
}
