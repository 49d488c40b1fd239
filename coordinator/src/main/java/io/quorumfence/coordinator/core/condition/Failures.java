package io.quorumfence.coordinator.core.condition;

import io.quorumfence.coordinator.core.AgentReport;
import io.quorumfence.coordinator.core.AgentTrack;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.status.AgentPhase;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Remembers when each failed host was last seen and which VMs it had, since a host that fences itself lists none. */
final class Failures {
    /** A list from longer before the failure may name VMs that were stopped in between. */
    private static final long LIST_AGE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The end of one incarnation.
     *
     * @param atNs empty if nobody saw the host go
     * @param wasEmptied an operator had drained or removed the host before
     */
    record Failure(
            HostId host, long incarnation, OptionalLong atNs, Set<VmId> vms, boolean wasEmptied, boolean wasShutDown) {
        Failure shutDown() {
            return new Failure(host, incarnation, atNs, vms, wasEmptied, true);
        }

        boolean isPlanned() {
            return wasShutDown || (wasEmptied && vms.isEmpty());
        }
    }

    private final Map<HostId, Failure> open = new LinkedHashMap<>();
    private final Map<HostId, AgentReport.Answered> lastWell = new HashMap<>();
    /** The latest incarnation of each host whose agent said that the host is shutting down. */
    private final Map<HostId, Long> announced = new HashMap<>();

    void open(CellView view, Predicate<HostId> isDrained) {
        for (HostAssessment host : view.assessments()) {
            host.own().filter(AgentStatus::shuttingDown).ifPresent(own -> announced.put(host.host(), own.counter()));
            if (hasFailed(host)) {
                Failure known = open.get(host.host());
                if (known == null || lastWell.containsKey(host.host())) {
                    open.put(host.host(), begun(host, view, isDrained.test(host.host()) || host.isLeaving()));
                }
                if (host.state() == HostState.SHUT_DOWN) {
                    open.computeIfPresent(host.host(), (id, failure) -> failure.shutDown());
                }
            } else if (host.answers() && host.isFit() && host.suspectedBy().isEmpty()) {
                view.state()
                        .agents()
                        .getOrDefault(host.host(), AgentTrack.UNTRIED)
                        .answered()
                        .ifPresent(answer -> lastWell.put(host.host(), answer));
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

    private Failure begun(HostAssessment host, CellView view, boolean wasEmptied) {
        AgentReport.Answered well = lastWell.remove(host.host());
        OptionalLong atNs = host.lastSeenNs();
        if (well != null && (atNs.isEmpty() || host.answers())) {
            atNs = OptionalLong.of(well.endedNs());
        }
        Set<VmId> vms = new HashSet<>(VmConditions.inHeartbeats(host));
        // An orderly shutdown leaves the guests time to be stopped or migrated, and its last heartbeat is exact.
        if (well != null
                && host.state() != HostState.SHUT_DOWN
                && atNs.orElse(view.nowNs()) - well.endedNs() < LIST_AGE_MAX_NS) {
            well.status().own().vms().forEach(vm -> vms.add(vm.vm()));
        }
        long incarnation = view.record()
                .flatMap(record -> record.host(host.host()))
                .map(RecordView.RecordHost::counter)
                .orElse(0L);
        return new Failure(
                host.host(),
                incarnation,
                atNs,
                vms,
                wasEmptied,
                announced.getOrDefault(host.host(), -1L) == incarnation);
    }

    /** Adds the VMs that only recovery knows of, and ends the incidents of hosts that are back. */
    void close(CellView view, Map<VmId, VmCondition> vms) {
        if (open.isEmpty()) {
            return;
        }
        Set<HostId> busy = new HashSet<>();
        vms.forEach((id, vm) -> {
            Failure failure = open.get(new HostId(vm.host()));
            if (failure != null && (vm.state() == VmState.WAITING || vm.state() == VmState.RESTARTING)) {
                busy.add(failure.host());
            }
            if (failure != null && hasFailed(view.assessment(failure.host()))) {
                failure.vms().add(id);
            }
        });
        open.keySet().removeIf(id -> {
            HostAssessment host = view.assessment(id);
            boolean isBack = !hasFailed(host) && host.state() != HostState.JOINING && view.hasAgents();
            return !host.belongs() || !view.hosts().contains(id) || (isBack && !busy.contains(id));
        });
    }

    Map<HostId, Set<VmId>> vmsByHost() {
        Map<HostId, Set<VmId>> vms = new HashMap<>();
        open.forEach((host, failure) -> vms.put(host, failure.vms()));
        return vms;
    }

    /** Newest first. */
    List<Failure> all() {
        return open.values().stream()
                .sorted(Comparator.<Failure>comparingLong(
                                failure -> failure.atNs().orElse(Long.MIN_VALUE))
                        .reversed())
                .toList();
    }
}
