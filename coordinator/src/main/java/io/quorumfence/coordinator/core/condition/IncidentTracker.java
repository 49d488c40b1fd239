package io.quorumfence.coordinator.core.condition;

import io.quorumfence.coordinator.core.AgentReport;
import io.quorumfence.coordinator.core.AgentTrack;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.Evidence;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.HostSentences;
import io.quorumfence.coordinator.core.condition.IncidentChange.Kind;
import io.quorumfence.coordinator.core.status.AgentPhase;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmState;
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
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Opens and closes the incidents of one cell, decides their causes, and emits every change of them. */
final class IncidentTracker {
    /** A list from longer before the failure may name VMs that were stopped in between. */
    private static final long LIST_AGE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The end of one incarnation.
     *
     * @param isDated false if no agent and not this coordinator saw the host go
     * @param vms those that it had, since a host that fences itself lists none
     * @param wasEmptied an operator had drained or removed the host before
     */
    record Open(String id, HostId host, IncidentRecord record, boolean isDated, Set<VmId> vms, boolean wasEmptied) {}

    private final LongUnaryOperator wallMs;
    private final Map<HostId, Open> open = new LinkedHashMap<>();
    private final Map<HostId, AgentReport.Answered> lastWell = new HashMap<>();
    private final Set<HostId> well = new HashSet<>();
    private final List<IncidentChange> changes = new ArrayList<>();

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
            if (hasFailed(host)) {
                well.remove(id);
                if (!open.containsKey(id) || lastWell.containsKey(id)) {
                    open.put(id, begun(host, view, isDrained.test(id) || host.isLeaving()));
                    emit(Kind.HOST_DOWN, id, null, open.get(id), HostSentences.text(host, view));
                }
            } else if (!host.suspectedBy().isEmpty()) {
                well.remove(id);
            } else if (host.answers() && host.isFit()) {
                view.state()
                        .agents()
                        .getOrDefault(id, AgentTrack.UNTRIED)
                        .answered()
                        .ifPresent(answer -> lastWell.put(id, answer));
                if (well.add(id)) {
                    emit(Kind.HOST_UP, id, null, open.get(id), id + " is back.");
                }
            }
        }
    }

    /** A host that has no lease yet, or has not acted on its loss, still runs its VMs. */
    private static boolean hasFailed(HostAssessment host) {
        return host.state() == HostState.LEASE_LOST
                ? host.own()
                        .filter(own -> own.phase() == AgentPhase.LATCHED
                                || own.keeper().latched())
                        .isPresent()
                : host.state().hasFailed();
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
        long incarnation = view.record()
                .flatMap(record -> record.host(host.host()))
                .map(RecordView.RecordHost::counter)
                .orElse(0L);
        IncidentRecord record = new IncidentRecord(host.host().value(), nowMs);
        atNs.ifPresent(ns -> record.lastSeenAt(wallMs.applyAsLong(ns)));
        return new Open(host.host() + "-" + incarnation, host.host(), record, atNs.isPresent(), vms, wasEmptied);
    }

    /** Adds the VMs that only recovery knows of, decides the causes, and ends the incidents of hosts that are back. */
    void close(CellView view, Map<VmId, VmCondition> vms) {
        if (open.isEmpty()) {
            return;
        }
        Set<HostId> busy = new HashSet<>();
        vms.forEach((id, vm) -> {
            Open incident = open.get(new HostId(vm.host()));
            if (incident != null && (vm.state() == VmState.WAITING || vm.state() == VmState.RESTARTING)) {
                busy.add(incident.host());
            }
            if (incident != null && hasFailed(view.assessment(incident.host()))) {
                incident.vms().add(id);
            }
        });
        open.values().forEach(incident -> judge(incident, view));
        open.keySet().removeIf(id -> {
            HostAssessment host = view.assessment(id);
            boolean isBack = !hasFailed(host) && host.state() != HostState.JOINING && view.hasAgents();
            return !host.belongs() || !view.hosts().contains(id) || (isBack && !busy.contains(id));
        });
    }

    /** A host that is silent on hold has no cause yet: the hold has announced the silence. */
    private void judge(Open incident, CellView view) {
        HostAssessment host = view.assessment(incident.host());
        boolean isPlanned = host.state() == HostState.SHUT_DOWN
                || incident.id().equals(announced.get(host.host()))
                || (incident.wasEmptied() && incident.vms().isEmpty());
        Kind cause = isPlanned ? Kind.PLANNED : Kind.FAILED;
        IncidentRecord record = incident.record();
        if (hasFailed(host) && !Headlines.isHeld(host, view) && !record.has(cause, Kind.PLANNED)) {
            record.add(cause, null, nowMs);
            Evidence seen =
                    new Evidence(Evidence.COORDINATOR, host.host(), "last sign", null, nowMs - record.lastSeenMs());
            String text = "Incident " + incident.id() + ": " + host.host() + record.verb() + ".";
            changes.add(new IncidentChange(cause, host.host(), null, incident.id(), text, List.of(seen)));
        }
    }

    void emit(Kind kind, HostId host, @Nullable VmId vm, @Nullable Open incident, String text) {
        if (incident != null) {
            incident.record().add(kind, Objects.toString(vm, null), nowMs);
        }
        changes.add(new IncidentChange(kind, host, vm, incident == null ? null : incident.id(), text, List.of()));
    }

    /** Those since the last call, oldest first. */
    List<IncidentChange> takeChanges() {
        List<IncidentChange> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }

    /** The incident that has taken the VM from this host. */
    @Nullable
    Open of(HostId host, VmId vm) {
        Open incident = open.get(host);
        return incident != null && incident.vms().contains(vm) ? incident : null;
    }

    Map<HostId, Set<VmId>> vmsByHost() {
        return open.values().stream().collect(Collectors.toMap(Open::host, Open::vms));
    }

    /** Newest first. */
    List<Open> all() {
        return open.values().stream()
                .sorted(Comparator.comparingLong(incident -> -incident.record().lastSeenMs()))
                .toList();
    }
}
