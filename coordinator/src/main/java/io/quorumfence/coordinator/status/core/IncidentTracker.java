package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens and closes the incidents of one cell, decides their causes, and emits every change of them. */
final class IncidentTracker {
    /** A list from longer before the failure may name VMs that were stopped in between. */
    private static final long LIST_AGE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    /** After a stall, the peers need a moment to suspect the host, and may first read its last heartbeat. */
    private static final long UNSURE_MS = 15_000;

    /** For the history to show what other coordinators, or this one before its restart, saw of an incident. */
    private static final long RECALL_MS = 10_000;

    /** The end of one incarnation. */
    static final class Open {
        final String id;
        final HostId host;
        final IncidentRecord record;

        /** Those that it had, since a host that fences itself lists none. */
        final Set<VmId> vms;

        private final long counter;

        /** The titles that the history has. One follows another when the cause becomes known. */
        private final Set<String> stored = new HashSet<>();

        /** False if no agent and no coordinator saw the host go. */
        boolean isDated;

        /** An operator had drained or removed the host before. */
        private boolean wasEmptied;

        /** Until then, the history may know better than this process, which did not see the host go. */
        private long recallUntilMs;

        private long lastFailedMs;

        private Open(HostId host, long counter, IncidentRecord record, Set<VmId> vms) {
            id = host + "-" + counter;
            this.counter = counter;
            this.host = host;
            this.record = record;
            this.vms = vms;
        }
    }

    private final LongUnaryOperator wallMs;
    private final Map<HostId, Open> open = new LinkedHashMap<>();
    private final Map<HostId, AgentReport.Answered> lastWell = new HashMap<>();
    private final Set<HostId> well = new HashSet<>();
    private final List<CellEvent> changes = new ArrayList<>();

    /** The id of the incident that each host has announced by saying that it shuts down. */
    private final Map<HostId, String> announced = new HashMap<>();

    private long nowMs;

    IncidentTracker(LongUnaryOperator wallMs) {
        this.wallMs = wallMs;
    }

    void open(CellView view, Predicate<HostId> isDrained) {
        nowMs = wallMs.applyAsLong(view.nowNs());
        for (HostAssessment host : view.assessments()) {
            HostId id = host.host();
            host.own().filter(AgentStatus::shuttingDown).ifPresent(own -> announced.put(id, id + "-" + own.counter()));
            if (hasFailed(host, view)) {
                well.remove(id);
                if (!open.containsKey(id) || lastWell.containsKey(id)) {
                    open.put(id, begun(host, view, isDrained.test(id) || host.isLeaving()));
                    emit(Kind.HOST_DOWN, id, null, open.get(id), HostSentences.text(host, view));
                }
                Open incident = Objects.requireNonNull(open.get(id));
                incident.lastFailedMs = nowMs;
                IncidentCause.find(host, incident.counter, view).ifPresent(incident.record::addCause);
                // A new process learns of the drain a moment after the failure.
                incident.wasEmptied |= nowMs < incident.recallUntilMs && isDrained.test(id);
            } else if (!host.suspectedBy().isEmpty()) {
                well.remove(id);
            } else if (host.answers() && host.isFit()) {
                view.track(id).answered().ifPresent(answer -> lastWell.put(id, answer));
                if (well.add(id)) {
                    emit(Kind.HOST_UP, id, null, open.get(id), id + " is back.");
                }
            }
        }
    }

    /** A host that has no lease yet, or has not acted on its loss, still runs its VMs. */
    private static boolean hasFailed(HostAssessment host, CellView view) {
        if (host.state() == HostState.UNREACHABLE) {
            return hasDiedInStall(host, view);
        }
        return host.state() == HostState.LEASE_LOST
                ? host.own().filter(AgentStatus::hasLostLease).isPresent()
                : host.state().hasFailed();
    }

    /**
     * Peers suspect no host while they cannot read the storage, which may have stalled because it ran on that host. If
     * most hosts are silent, the few that answer may be the ones that are cut off.
     */
    private static boolean hasDiedInStall(HostAssessment host, CellView view) {
        return host.isUnheard()
                && view.isStorageStalled()
                && (host.powerReport().isPresent()
                        || view.assessments().stream()
                                        .filter(HostAssessment::answers)
                                        .count()
                                > view.assessments().stream()
                                        .filter(other -> other.isUnheard()
                                                && !other.state().hasFailed())
                                        .count());
    }

    private Open begun(HostAssessment host, CellView view, boolean wasEmptied) {
        AgentReport.Answered last = lastWell.remove(host.host());
        OptionalLong atNs = host.lastSeenNs();
        if (last != null && (atNs.isEmpty() || host.answers())) {
            atNs = OptionalLong.of(last.endedNs());
        }
        Set<VmId> vms = new HashSet<>(VmConditions.inHeartbeats(host));
        // An orderly shutdown leaves the guests time to be stopped or migrated, and its last heartbeat is exact.
        if (last != null
                && host.state() != HostState.SHUT_DOWN
                && atNs.orElse(view.nowNs()) - last.endedNs() < LIST_AGE_MAX_NS) {
            last.status().own().vms().forEach(vm -> vms.add(vm.vm()));
        }
        long incarnation = view.incarnation(host.host());
        IncidentRecord record = new IncidentRecord(host.host().value(), nowMs);
        atNs.ifPresent(ns -> record.lastSeenAt(wallMs.applyAsLong(ns)));
        Open incident = new Open(host.host(), incarnation, record, vms);
        // An agent that started after the host had gone counts the age of its heartbeat from that start.
        boolean wasHeard = host.views().stream().anyMatch(seen -> seen.view().networkAgeMs() != null);
        if (!wasHeard && last != null) {
            record.lastSeenAt(wallMs.applyAsLong(last.endedNs()));
        }
        incident.isDated = wasHeard || last != null;
        incident.recallUntilMs = last == null ? nowMs + RECALL_MS : 0;
        incident.wasEmptied = wasEmptied;
        return incident;
    }

    /** Takes the cause and the time of an incident from the host's newest stored cause or return. */
    void recall(Event event) {
        Open incident = open.get(new HostId(event.host()));
        Kind kind = Kind.of(event.kind()).orElse(Kind.HOST_UP);
        if (incident != null && incident.id.equals(event.incident()) && kind != Kind.HOST_UP) {
            event.evidence().stream()
                    .flatMap(seen -> Stream.ofNullable(seen.ageMs()))
                    .forEach(ageMs -> incident.record.agreeOn(event.atMs() - ageMs));
        }
        if (incident != null
                && incident.recallUntilMs != 0
                && incident.id.equals(event.incident())
                && kind != Kind.HOST_UP) {
            incident.record.add(kind, null, nowMs);
            incident.record.addCause(event.evidence());
            incident.stored.add(incident.record.title());
            event.evidence()
                    .forEach(seen ->
                            incident.record.lastSeenAt(event.atMs() - Objects.requireNonNullElse(seen.ageMs(), 0L)));
            incident.isDated |= event.evidence().stream().anyMatch(seen -> seen.ageMs() != null);
        }
    }

    /** Adds the VMs that only recovery knows of, decides the causes, and ends the incidents of hosts that are back. */
    void close(CellView view, Map<VmId, VmCondition> vms) {
        if (open.isEmpty()) {
            return;
        }
        Set<HostId> busy = new HashSet<>();
        vms.forEach((id, vm) -> {
            Open incident = open.get(new HostId(vm.host()));
            if (incident != null && vm.state().awaitsRestart()) {
                busy.add(incident.host);
            }
            if (incident != null && hasFailed(view.assessment(incident.host), view)) {
                incident.vms.add(id);
            }
        });
        open.values().removeIf(incident -> {
            HostAssessment host = view.assessment(incident.host);
            boolean isUnsure = host.state() == HostState.UNREACHABLE
                    && (host.isUnheard() || host.views().isEmpty() || nowMs - incident.lastFailedMs < UNSURE_MS);
            boolean isBack = !hasFailed(host, view) && host.state() != HostState.JOINING && !isUnsure;
            judge(incident, view, isBack);
            return !host.belongs()
                    || !view.hosts().contains(incident.host)
                    || (isBack && !busy.contains(incident.host));
        });
    }

    /** A host that is silent on hold has no cause yet: the hold has announced the silence. */
    private void judge(Open incident, CellView view, boolean isBack) {
        HostAssessment host = view.assessment(incident.host);
        boolean isPlanned = host.state() == HostState.SHUT_DOWN
                || incident.id.equals(announced.get(host.host()))
                || (incident.wasEmptied && incident.vms.isEmpty());
        IncidentRecord record = incident.record;
        if (hasFailed(host, view) && !Headlines.isHeld(host, view)) {
            record.add(isPlanned ? Kind.PLANNED : Kind.FAILED, null, nowMs);
        }
        Kind cause = record.has(Kind.PLANNED) ? Kind.PLANNED : Kind.FAILED;
        if (record.has(cause) && (isBack || nowMs >= incident.recallUntilMs) && incident.stored.add(record.title())) {
            Evidence seen = new Evidence(
                    Evidence.COORDINATOR,
                    host.host(),
                    "last sign",
                    null,
                    incident.isDated ? nowMs - record.lastSeenMs() : null);
            List<Evidence> evidence = new ArrayList<>(List.of(seen));
            record.cause().ifPresent(known -> evidence.add(known.evidence(host.host())));
            String text = "Incident " + incident.id + ": " + record.title() + ".";
            changes.add(new CellEvent(cause.word(), host.host(), null, text, evidence, incident.id, null));
        }
    }

    void emit(Kind kind, HostId host, @Nullable VmId vm, @Nullable Open incident, String text) {
        emit(kind, host, vm, incident, text, "", null);
    }

    /** @param fact what {@link Evidence#CATALOG} shows; empty if it has no name for the change */
    void emit(
            Kind kind,
            HostId host,
            @Nullable VmId vm,
            @Nullable Open incident,
            String text,
            String fact,
            @Nullable Long atMs) {
        List<Evidence> evidence = fact.isEmpty() ? List.of() : List.of(Evidence.of(Evidence.CATALOG, host, fact));
        if (incident != null) {
            incident.record.add(kind, Objects.toString(vm, null), nowMs);
        }
        changes.add(new CellEvent(kind.word(), host, vm, text, evidence, incident == null ? null : incident.id, atMs));
    }

    /** Those since the last call, oldest first. */
    List<CellEvent> takeChanges() {
        List<CellEvent> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }

    /** Why the host is down, if it has not simply fallen silent. */
    Optional<IncidentCause> causeOf(HostId host) {
        return Optional.ofNullable(open.get(host)).flatMap(incident -> incident.record.cause());
    }

    /** The incident that has taken the VM from this host. */
    @Nullable
    Open of(HostId host, VmId vm) {
        Open incident = open.get(host);
        return incident != null && incident.vms.contains(vm) ? incident : null;
    }

    Map<HostId, Set<VmId>> vmsByHost() {
        return open.values().stream().collect(Collectors.toMap(one -> one.host, one -> one.vms));
    }

    /** The VMs that have not run since their host failed, with that host. */
    Map<VmId, HostId> awaitedVms() {
        Map<VmId, HostId> awaited = new HashMap<>();
        open.values()
                .forEach(one -> one.vms.stream()
                        .filter(vm -> !one.record.hasRunAgain(vm.toString()))
                        .forEach(vm -> awaited.put(vm, one.host)));
        return awaited;
    }

    /** Newest first. */
    List<Open> all() {
        return open.values().stream()
                .sorted(Comparator.comparingLong(incident -> -incident.record.lastSeenMs()))
                .toList();
    }
}
