package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.view.Event;
import io.quorumfence.coordinator.view.IncidentSummary;
import io.quorumfence.coordinator.view.Observation;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the incidents and their outcomes in a cell's events. Pure. */
public final class IncidentSummaries {
    /** A host that reboots quickly is back before its VMs have restarted. */
    private static final long AFTERMATH_MS = 120_000;

    private final List<Outage> outages = new ArrayList<>();
    private final Map<String, Outage> latestByHost = new HashMap<>();
    private final Map<String, Outage> byAwaitedVm = new HashMap<>();

    private IncidentSummaries() {}

    /** Events and result are newest first. */
    public static List<IncidentSummary> of(List<Event> events) {
        IncidentSummaries found = new IncidentSummaries();
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (event.vm() == null) {
                found.ofHost(event);
            } else {
                found.ofVm(event.vm(), event);
            }
        }
        Collections.reverse(found.outages);
        return found.outages.stream()
                .filter(Outage::isIncident)
                .map(Outage::summary)
                .toList();
    }

    private void ofHost(Event event) {
        Outage outage = latestByHost.get(event.host());
        if (event.kind().equals("host-down") && (outage == null || outage.backMs != null)) {
            outage = new Outage(event);
            outages.add(outage);
            latestByHost.put(event.host(), outage);
        }
        if (outage != null && outage.backMs == null) {
            outage.note(event);
        }
    }

    private void ofVm(String vm, Event event) {
        boolean runs = event.kind().equals("vm-moved") || event.kind().equals("vm-up");
        Outage outage = latestByHost.get(event.host());
        if (outage != null
                && !outage.runningAtMs.containsKey(vm)
                && (outage.backMs == null || (!runs && event.atMs() - outage.backMs < AFTERMATH_MS))) {
            byAwaitedVm.put(vm, outage);
            outage.awaited.add(vm);
            outage.hasStoppedVms |= !runs;
            outage.lastMs = event.atMs();
            if (event.kind().equals("vm-down")) {
                outage.stayedDown.add(vm);
            }
        }
        Outage ended = runs ? byAwaitedVm.remove(vm) : null;
        if (ended != null) {
            ended.awaited.remove(vm);
            ended.runningAtMs.put(vm, event.atMs());
            ended.lastMs = event.atMs();
        }
    }

    /** From a host-down event to the host-up that follows it. */
    private static final class Outage {
        final Event start;
        final Set<String> kinds = new HashSet<>();
        final Set<String> awaited = new HashSet<>();
        final Set<String> stayedDown = new HashSet<>();
        final Map<String, Long> runningAtMs = new HashMap<>();
        boolean hasStoppedVms;
        long lastSeenMs;
        long lastMs;

        @Nullable
        Long backMs;

        @Nullable
        String fencedBy;

        Outage(Event start) {
            this.start = start;
            lastSeenMs = start.atMs();
        }

        void note(Event event) {
            boolean isFirst = kinds.add(event.kind());
            lastMs = event.atMs();
            if (event.kind().equals("host-up")) {
                backMs = event.atMs();
            } else if (!event.kind().equals("suspected")) {
                event.evidence().stream().findFirst().ifPresent(proof -> fencedBy = proof.who());
            } else if (isFirst) {
                event.evidence().stream()
                        .map(Observation::ageMs)
                        .filter(Objects::nonNull)
                        .min(Long::compare)
                        .ifPresent(ageMs -> lastSeenMs = Math.min(lastSeenMs, event.atMs() - ageMs));
            }
        }

        /** A silence that ended without fencing and cost no VM was a slow poll or a restart of the agent. */
        boolean isIncident() {
            return fencedBy != null
                    || kinds.contains("claim")
                    || (kinds.contains("suspected") && (backMs == null || hasStoppedVms));
        }

        IncidentSummary summary() {
            return new IncidentSummary(
                    start.id(),
                    start.host(),
                    lastSeenMs,
                    start.atMs(),
                    backMs,
                    backMs == null ? null : lastMs,
                    start.host().equals(fencedBy),
                    runningAtMs.size(),
                    awaited.size(),
                    outcome());
        }

        private String outcome() {
            if (awaited.isEmpty() && runningAtMs.isEmpty()) {
                return fencedBy == null && backMs == null ? "It is not fenced yet." : "No restart of a VM is recorded.";
            }
            String missing = awaited.isEmpty()
                    ? ""
                    : Phrases.count(awaited.size(), "VM") + Phrases.agreeing(awaited.size(), " has", " have")
                            + " not come back.";
            return Phrases.joined(
                    ranAgain(false, " running again after "), ranAgain(true, " down for up to "), missing);
        }

        /** A VM that waited hours for an operator must not hide how quickly the others came back. */
        private String ranAgain(boolean late, String how) {
            LongSummaryStatistics times = runningAtMs.entrySet().stream()
                    .filter(vm -> stayedDown.contains(vm.getKey()) == late)
                    .mapToLong(Map.Entry::getValue)
                    .summaryStatistics();
            return times.getCount() == 0
                    ? ""
                    : Phrases.count(times.getCount(), "VM") + Phrases.agreeing(times.getCount(), " was", " were") + how
                            + Phrases.roughly(times.getMax() - lastSeenMs) + ".";
        }
    }
}
