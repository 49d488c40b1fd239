package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Decides whether a host that shuts down is emptied first, and when its shutdown goes on. */
public final class Shutdowns {
    /** Hosts that are shut down together report it within this time, so that none gets the VMs of another. */
    private static final long TOGETHER_NS = TimeUnit.SECONDS.toNanos(5);

    /** A host that has been off for longer is under repair, and says nothing about the cell. */
    private static final long RECENT_NS = TimeUnit.MINUTES.toNanos(15);

    /** If the other hosts are not powered off in this time, they restart the VMs. */
    private static final long POWER_DOWN_NS = TimeUnit.MINUTES.toNanos(5);

    /** A destination may be unable to take a VM for a moment. */
    private static final long BLOCKED_NS = TimeUnit.SECONDS.toNanos(5);

    private static final class Seen {
        final long firstNs;
        final boolean powersOff;
        long lastNs;
        long progressNs;

        Seen(boolean powersOff, long nowNs) {
            this.powersOff = powersOff;
            firstNs = nowNs;
            progressNs = nowNs;
        }
    }

    private final Map<HostId, Seen> seen = new TreeMap<>();
    private boolean migrates;

    /** Tells the pass which hosts to empty, and whose VMs to leave down for now. */
    public void observe(Pass pass) {
        pass.reports.forEach((host, report) -> report.shutdown()
                .ifPresentOrElse(
                        shutdown -> seen.computeIfAbsent(host, id -> new Seen(shutdown.powersOff(), pass.nowNs))
                                .lastNs = pass.nowNs,
                        () -> seen.remove(host)));
        seen.values().removeIf(host -> pass.nowNs - host.lastNs > RECENT_NS);
        boolean isEnabled = pass.settings.moves().migrateAtShutdown();
        long members = pass.facts.hosts().size() - pass.facts.removed().size();
        boolean isPowerDown =
                2 * seen.values().stream().filter(host -> host.powersOff).count() > members;
        migrates = isEnabled && !isPowerDown && !pass.facts.disabled();
        seen.forEach((id, host) -> {
            if (migrates && waiting(pass, id).isPresent() && pass.nowNs - host.firstNs >= TOGETHER_NS) {
                pass.shuttingDown.put(id, TimeUnit.NANOSECONDS.toMillis(pass.nowNs - host.firstNs));
            }
            if (isEnabled && isPowerDown && host.powersOff && pass.nowNs - host.lastNs < POWER_DOWN_NS) {
                pass.poweredDown.add(id);
            }
        });
    }

    /** Follows the drains of this pass. */
    public void step(Pass pass) {
        seen.forEach((id, host) -> waiting(pass, id)
                .filter(any -> !migrates || isFinished(pass, id, host))
                .ifPresent(shutdown ->
                        pass.commands.add(new RecoveryCommand.Tell<>(id, RecoveryCalls.PROCEED, shutdown))));
    }

    private static boolean isFinished(Pass pass, HostId id, Seen host) {
        List<VmEntry> left = pass.inOrder(entry -> entry.at().host().equals(id) && pass.runs(entry));
        boolean isMoving = pass.statuses().stream().anyMatch(vm -> id.equals(vm.destination()))
                || left.stream()
                        .map(entry -> pass.status(entry.vm()).orElse(null))
                        .anyMatch(vm -> vm == null || vm.phase() != VmStatus.Phase.BLOCKED);
        if (isMoving) {
            host.progressNs = pass.nowNs;
        }
        boolean isEmpty =
                !isMoving && left.isEmpty() && pass.facts.host(id).vms().isEmpty();
        return isEmpty || pass.nowNs - host.progressNs > BLOCKED_NS;
    }

    private static Optional<RecoveryCalls.Shutdown> waiting(Pass pass, HostId host) {
        return Optional.ofNullable(pass.reports.get(host))
                .flatMap(HostFindings::shutdown)
                .filter(RecoveryCalls.Shutdown::waits);
    }
}
