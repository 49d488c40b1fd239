package io.quorumfence.coordinator.status;

import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.coordinator.status.core.IncidentRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sorts a cell's stored events into their incidents, and infers what those of earlier releases do not say. Pure. */
public final class IncidentSummaries {
    /** A host that reboots quickly is back before its VMs have restarted. */
    private static final long AFTERMATH_MS = 120_000;

    private static final Set<Kind> OF_NO_INCIDENT = Set.of(Kind.VM_STOPPED, Kind.REQUESTED, Kind.REQUEST_FAILED);

    private final List<Stored> all = new ArrayList<>();
    private final Map<String, Stored> latestByHost = new HashMap<>();
    private final Map<String, Stored> byId = new HashMap<>();
    private final Map<String, Stored> byAwaitedVm = new HashMap<>();

    /** From a host-down event to the host-up that follows it. */
    private static final class Stored {
        final IncidentRecord record;
        final List<Event> ofHost = new ArrayList<>();

        @Nullable
        String id;

        Stored(Event start) {
            record = new IncidentRecord(start.host(), start.atMs());
        }
    }

    private IncidentSummaries(List<Event> oldestFirst) {
        for (Event event : oldestFirst) {
            String vm = event.vm();
            Kind.of(event.kind()).ifPresent(vm == null ? kind -> ofHost(kind, event) : kind -> ofVm(kind, vm, event));
        }
    }

    /** Events and result are newest first. */
    public static List<IncidentSummary> of(List<Event> events) {
        List<Event> oldestFirst = new ArrayList<>(events);
        Collections.reverse(oldestFirst);
        List<Stored> all = new IncidentSummaries(oldestFirst).all;
        Collections.reverse(all);
        return all.stream()
                .filter(one -> one.id == null ? wasIncident(one.record) : one.record.has(Kind.FAILED, Kind.PLANNED))
                .map(one ->
                        one.record.summary(one.id == null ? one.ofHost.get(0).id() : one.id))
                .toList();
    }

    /** The hosts' events of those incidents that have hit one VM, or are open on its present host. */
    static Stream<Event> around(List<Event> oldestFirst, String presentHost) {
        return new IncidentSummaries(oldestFirst)
                .all.stream()
                        .filter(one ->
                                one.record.has(Kind.ALLOW, Kind.VM_ENDED, Kind.VM_DOWN, Kind.VM_MOVED, Kind.VM_UP)
                                        || (!one.record.has(Kind.HOST_UP)
                                                && one.ofHost.get(0).host().equals(presentHost)))
                        .flatMap(one -> one.ofHost.stream());
    }

    private void ofHost(Kind kind, Event event) {
        Stored one = latestByHost.get(event.host());
        if (one == null || one.record.has(Kind.HOST_UP)) {
            if (kind != Kind.HOST_DOWN) {
                return;
            }
            one = new Stored(event);
            all.add(one);
            latestByHost.put(event.host(), one);
        }
        if (event.incident() != null && one.id == null) {
            one.id = event.incident();
            byId.put(one.id, one);
        }
        one.ofHost.add(event);
        one.record.add(kind, null, event.atMs());
        List<Observation> evidence = event.evidence();
        one.record.addCause(evidence);
        evidence.stream()
                .flatMap(seen -> Stream.ofNullable(seen.ageMs()))
                .min(Long::compare)
                .map(ageMs -> event.atMs() - ageMs)
                .ifPresent(kind == Kind.FAILED || kind == Kind.PLANNED ? one.record::agreeOn : one.record::lastSeenAt);
        if ((kind == Kind.HOST_DOWN || kind == Kind.FENCED) && !evidence.isEmpty()) {
            one.record.add(Kind.FENCED, null, event.atMs());
            if (evidence.get(0).who().equals(event.host())) {
                one.record.add(Kind.PLANNED, null, event.atMs());
            }
        }
    }

    private void ofVm(Kind kind, String vm, Event event) {
        Stored one = event.incident() == null ? inferred(kind, vm, event) : byId.get(event.incident());
        if (one != null && !OF_NO_INCIDENT.contains(kind)) {
            one.record.add(kind, vm, event.atMs());
            byAwaitedVm.compute(vm, (same, before) -> kind.isRunning() ? null : one);
        }
    }

    private @Nullable Stored inferred(Kind kind, String vm, Event event) {
        Stored one = latestByHost.get(event.host());
        boolean isHit = one != null
                && one.id == null
                && !one.record.hasRunAgain(vm)
                && one.record
                        .backMs()
                        .map(ms -> !kind.isRunning() && event.atMs() - ms < AFTERMATH_MS)
                        .orElse(true);
        return isHit ? one : byAwaitedVm.get(vm);
    }

    /** Earlier releases also stored host-down for a slow poll and a restart of the agent. */
    private static boolean wasIncident(IncidentRecord record) {
        return record.has(Kind.FENCED, Kind.CLAIM)
                || (record.has(Kind.SUSPECTED) && (!record.has(Kind.HOST_UP) || record.has(Kind.ALLOW, Kind.VM_DOWN)));
    }
}
