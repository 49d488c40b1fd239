package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.placement.HostVitals;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Holds a start back until the VMs that its policy names in {@code after} are ready, or the wait times out. */
public final class StartOrder {
    public static final String CODE = RecoveryRefusal.START_ORDER.code();

    /** The alert about a start out of order ends after this time, or when the missing VMs are ready. */
    private static final long ALERT_NS = TimeUnit.MINUTES.toNanos(10);

    /** Of a longer gap between two passes, only this much counts as waited. The gap may have been an outage. */
    private static final long GAP_NS = TimeUnit.SECONDS.toNanos(5);

    private record Wait(long run, long sinceNs) {}

    private record Seen(VmEntry.Location at, long sinceNs) {}

    private final Map<VmId, Wait> waits = new HashMap<>();
    private final Map<VmId, Seen> running = new HashMap<>();
    private final Map<VmId, Long> timedOutNs = new TreeMap<>();
    private final Map<VmId, List<VmEntry>> missing = new HashMap<>();
    private long lastPassNs;

    /** The clock of the waits. It stands still while no host is ready for VMs, because the awaited ones cannot boot. */
    private long cellUpNs;

    /** @param due the VMs that are down, or may be, and that recovery would restart */
    void observe(Pass pass, List<VmEntry> due) {
        Set<VmId> awaited = pass.catalog.dependencies().awaited();
        running.keySet().retainAll(awaited);
        awaited.forEach(vm -> pass.catalog.vm(vm).ifPresent(entry -> noteRunning(pass, entry)));

        Map<VmId, Wait> before = new HashMap<>(waits);
        if (!pass.facts.having(CellFacts.Health.FIT).isEmpty()) {
            cellUpNs += Math.min(pass.nowNs - lastPassNs, GAP_NS);
        }
        lastPassNs = pass.nowNs;
        waits.clear();
        missing.clear();
        for (VmEntry entry : due) {
            List<VmEntry> unready = unready(pass, entry.vm());
            Wait wait = before.get(entry.vm());
            if (wait == null || wait.run != entry.run() || !pass.facts.isDown(entry)) {
                wait = new Wait(entry.run(), cellUpNs);
            }
            if (!unready.isEmpty()) {
                waits.put(entry.vm(), wait);
                if (cellUpNs - wait.sinceNs < pass.catalog.policy(entry).afterTimeoutNs()) {
                    missing.put(entry.vm(), unready);
                } else {
                    timedOutNs.put(entry.vm(), pass.nowNs);
                }
            }
        }
        // In a chain, each VM gets its whole timeout from when the one before it has stopped waiting.
        missing.forEach((vm, unready) -> {
            if (unready.stream().anyMatch(other -> missing.containsKey(other.vm()))) {
                waits.computeIfPresent(vm, (id, wait) -> new Wait(wait.run, cellUpNs));
            }
        });
        timedOutNs
                .entrySet()
                .removeIf(late -> pass.nowNs - late.getValue() > ALERT_NS
                        || unready(pass, late.getKey()).isEmpty());
    }

    /** What the VM waits for, if it does. */
    Optional<String> objection(Pass pass, VmEntry entry) {
        return Optional.ofNullable(missing.get(entry.vm()))
                .map(unready -> "it waits up to " + pass.catalog.policy(entry).afterTimeoutOrDefault() + " for "
                        + unready.stream().map(other -> other.profile().name()).collect(Collectors.joining(", "))
                        + " to be ready");
    }

    /** The VMs that have stopped waiting for one that is still not ready. */
    Set<VmId> timedOut() {
        return timedOutNs.keySet();
    }

    private List<VmEntry> unready(Pass pass, VmId vm) {
        return pass.catalog.dependencies().of(vm).stream()
                .filter(other -> isComing(pass, other) && !isReady(pass, other))
                .toList();
    }

    /** Unless an operator starts it, nobody waits for a VM that is stopped, or is down and is not to be restarted. */
    private static boolean isComing(Pass pass, VmEntry entry) {
        if (pass.toBeStarted.contains(entry.vm())) {
            return true;
        }
        boolean restarts = pass.facts.returning().contains(entry.vm())
                ? pass.catalog.policy(entry).restartOrDefault()
                : !pass.isLeftAlone(entry) && !pass.facts.disabled();
        return entry.state() == VmEntry.State.STOPPED
                ? pass.facts.isListed(entry.vm())
                : restarts || !pass.facts.isDown(entry);
    }

    /** While the agent is silent, this coordinator measures the delay for it. */
    private boolean isReady(Pass pass, VmEntry entry) {
        Seen seen = running.get(entry.vm());
        HostVitals vitals = pass.placer.vitals(entry.at().host());
        return seen != null
                && (vitals.isKnown()
                        ? vitals.isReady(entry)
                        : pass.nowNs - seen.sinceNs
                                >= pass.catalog.policy(entry).readyDelayNs());
    }

    private void noteRunning(Pass pass, VmEntry entry) {
        if (entry.state() == VmEntry.State.RUNNING
                && !pass.facts.mayBeDown(entry)
                && pass.reports.containsKey(entry.at().host())) {
            running.merge(
                    entry.vm(), new Seen(entry.at(), pass.nowNs), (old, now) -> old.at.equals(now.at) ? old : now);
        } else {
            running.remove(entry.vm());
        }
    }
}
