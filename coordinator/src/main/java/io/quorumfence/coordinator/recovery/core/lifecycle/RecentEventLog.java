package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.placement.RecentEvents;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Remembers recent host failures and VM arrivals, so that placement allows for what the hosts' reports do not show. */
public final class RecentEventLog {
    private static final long BOOT_NS = TimeUnit.MINUTES.toNanos(1);

    /** A migrated VM has its memory at once, and only the host's report lags. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long LOAD_NS = TimeUnit.MINUTES.toNanos(3);

    /** A host needs a moment to catch up after its last start. */
    private static final long BUSY_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long HANGING_NS = TimeUnit.SECONDS.toNanos(30);

    private record Arrival(HostId host, long atNs, long growsNs) {}

    private final Map<HostId, Long> failedNs = new HashMap<>();
    /** Since when each host has been slow without completing a start. */
    private final Map<HostId, Long> slowNs = new HashMap<>();

    private final Map<VmId, Long> behindNs = new HashMap<>();
    private final Set<HostId> prompt = new HashSet<>();
    private final Map<VmId, Arrival> arrivals = new HashMap<>();

    /** The boot of each host that was last seen neither drained nor shutting down. */
    private final Map<HostId, Optional<UUID>> inService = new HashMap<>();

    private Set<HostId> busy = Set.of();
    private boolean hasBegun;

    /** Call it at the end of a step. */
    public RecentEvents after(Pass pass) {
        if (!hasBegun) {
            hasBegun = true;
            // This coordinator may have failed with its host. The VMs that are still away tell of that.
            pass.catalog.wanted().stream()
                    .flatMap(entry -> pass.catalog.origin(entry).awayFrom(entry).stream())
                    .filter(home -> home.cause() == VmOrigin.Cause.FAILURE)
                    .forEach(home -> failedNs.put(home.host(), pass.nowNs));
        }
        pass.facts.hosts().forEach((id, host) -> observe(pass, id, host));
        failedNs.values()
                .removeIf(atNs ->
                        pass.nowNs - atNs > pass.settings.moves().stableFor().toNanos());
        for (VmStatus vm : pass.statuses()) {
            boolean boots = vm.phase() == VmStatus.Phase.STARTING;
            if (vm.destination() != null && (boots || vm.phase() == VmStatus.Phase.MIGRATING)) {
                arrivals.put(vm.vm(), new Arrival(vm.destination(), pass.nowNs, boots ? BOOT_NS : REPORT_NS));
            }
        }
        arrivals.values().removeIf(arrival -> pass.nowNs - arrival.atNs > LOAD_NS);
        Map<VmId, HostId> growing = arrivals.entrySet().stream()
                .filter(vm -> pass.nowNs - vm.getValue().atNs <= vm.getValue().growsNs)
                .collect(Collectors.toMap(Map.Entry::getKey, vm -> vm.getValue().host));
        Set<HostId> hanging = hanging(pass);
        // Starts do not explain a slowness that began before them.
        Set<HostId> before = busy;
        busy = arrivals.values().stream()
                .filter(arrival -> arrival.growsNs == BOOT_NS && pass.nowNs - arrival.atNs <= BUSY_NS)
                .map(Arrival::host)
                .filter(host -> before.contains(host) || !slowNs.containsKey(host))
                .filter(host -> pass.facts.host(host).health() == CellFacts.Health.FIT && !hanging.contains(host))
                .collect(Collectors.toSet());
        return new RecentEvents(
                Set.copyOf(failedNs.keySet()),
                pass.placer.placed(),
                growing,
                Set.copyOf(arrivals.keySet()),
                busy,
                hanging,
                longBehind(pass));
    }

    private Set<VmId> longBehind(Pass pass) {
        Set<VmId> behind = pass.statuses().stream()
                .filter(vm -> vm.phase() == VmStatus.Phase.WAITING || vm.phase() == VmStatus.Phase.HELD)
                .map(VmStatus::vm)
                .filter(vm -> pass.catalog.isBehind(vm).isPresent())
                .collect(Collectors.toSet());
        behindNs.keySet().retainAll(behind);
        behind.removeIf(vm -> pass.nowNs - behindNs.computeIfAbsent(vm, any -> pass.nowNs) <= HANGING_NS);
        return behind;
    }

    private Set<HostId> hanging(Pass pass) {
        arrivals.forEach((vm, arrival) -> pass.catalog
                .vm(vm)
                .filter(entry -> pass.runs(entry) && entry.at().host().equals(arrival.host))
                .ifPresent(entry -> slowNs.computeIfPresent(arrival.host, (id, ns) -> Math.max(ns, arrival.atNs))));
        return slowNs.keySet().stream()
                .filter(host -> pass.nowNs - slowNs.getOrDefault(host, pass.nowNs) > HANGING_NS)
                .collect(Collectors.toSet());
    }

    public boolean isNoHostSlow() {
        return slowNs.isEmpty();
    }

    private void observe(Pass pass, HostId id, CellFacts.Host host) {
        Optional<UUID> boot = Optional.ofNullable(host.bootId());
        HostFindings report = pass.reports.get(id);
        if (pass.placer.isSlow(id)) {
            // A host that has not been in order before gets no time.
            slowNs.putIfAbsent(id, prompt.remove(id) ? pass.nowNs : pass.nowNs - HANGING_NS - 1);
        } else {
            slowNs.remove(id);
            prompt.remove(id);
            if (host.health() == CellFacts.Health.FIT) {
                prompt.add(id);
            }
        }
        if (inService.containsKey(id) && (host.health() == CellFacts.Health.GONE || !boot.equals(inService.get(id)))) {
            failedNs.put(id, pass.nowNs);
        }
        if (pass.catalog.isDrained(id) || (report != null && report.shutdown().isPresent())) {
            inService.remove(id);
        } else if (host.health() == CellFacts.Health.FIT && report != null) {
            inService.put(id, boot);
        }
    }
}
