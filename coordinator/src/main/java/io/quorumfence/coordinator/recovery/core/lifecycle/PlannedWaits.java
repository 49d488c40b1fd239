package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Decides which VMs stay down for now because they, or their hosts, were shut down on purpose. */
public final class PlannedWaits {
    /** Servers differ in how long they boot, and the first one must not get the VMs of all the others. */
    private static final long BOOT_NS = TimeUnit.MINUTES.toNanos(2);

    private OptionalLong cellUpNs = OptionalLong.empty();

    private final Set<VmId> retried = new HashSet<>();
    private boolean isCellStopping;

    /** @param retriedWhileOff only these count while the cell is off: a VM's own mark may be older than the shutdown */
    public void observe(Pass pass, boolean isCellStopping, boolean isCellOff, List<VmId> retriedWhileOff) {
        pass.isCellOff = isCellOff;
        this.isCellStopping = isCellStopping;
        List<VmEntry> down = pass.catalog.wanted().stream()
                .filter(entry -> mayBeOff(pass, entry))
                .toList();
        if (isCellStopping || isCellOff || down.stream().noneMatch(PlannedStop.CELL_SHUTDOWN::marks)) {
            cellUpNs = OptionalLong.empty();
        } else if (cellUpNs.isEmpty()) {
            cellUpNs = OptionalLong.of(pass.nowNs);
        }
        retried.clear();
        down.stream()
                .filter(entry -> isCellOff
                        ? retriedWhileOff.contains(entry.vm())
                        : PlannedStop.RETRIED.marks(entry) || PlannedStop.RESTART.marks(entry))
                .forEach(entry -> addWithItsOthers(pass, entry, retried));
    }

    public Optional<Decision.StayDown> decide(Pass pass, VmEntry entry) {
        HostId host = entry.at().host();
        if (!mayBeOff(pass, entry) || pass.catalog.isStopped(entry.vm())) {
            return Optional.empty();
        }
        if (isCellStopping) {
            return park(entry, RecoveryRefusal.CELL_SHUTDOWN, "it starts again when the cell is powered on");
        }
        if (pass.isCellOff) {
            Set<VmId> asked = new HashSet<>(retried);
            pass.requested
                    .keySet()
                    .forEach(vm -> pass.catalog.vm(vm).ifPresent(one -> addWithItsOthers(pass, one, asked)));
            return asked.contains(entry.vm())
                    ? Optional.empty()
                    : park(
                            entry,
                            RecoveryRefusal.CELL_OFF,
                            "the cell was shut down; it starts when a host boots that powered off for that");
        }
        if (PlannedStop.MAINTENANCE.marks(entry)) {
            return !pass.facts.removed().contains(host) && (pass.catalog.isDrained(host) || !isBack(pass, host))
                    ? park(
                            entry,
                            RecoveryRefusal.MAINTENANCE_STOP,
                            "it starts again when " + host + " is back in service")
                    : Optional.empty();
        }
        return retried.contains(entry.vm()) ? Optional.empty() : awaitHost(pass, entry);
    }

    private static boolean mayBeOff(Pass pass, VmEntry entry) {
        return entry.state() != VmEntry.State.RUNNING || pass.facts.mayBeDown(entry);
    }

    private Optional<Decision.StayDown> awaitHost(Pass pass, VmEntry entry) {
        HostId host = entry.at().host();
        if (PlannedStop.CELL_SHUTDOWN.marks(entry)) {
            return !isBack(pass, host) && pass.nowNs - cellUpNs.orElse(pass.nowNs) < BOOT_NS
                    ? park(entry, RecoveryRefusal.CELL_STARTING, "it waits up to 2 minutes for " + host + " to boot")
                    : Optional.empty();
        }
        return pass.poweredDown.contains(host) && pass.exclusion(entry).isEmpty()
                ? park(
                        entry,
                        RecoveryRefusal.CELL_POWERING_DOWN,
                        "most hosts have just been powered off; it restarts after 5 minutes, or when they boot")
                : Optional.empty();
    }

    /** A retry would do nothing for a VM that starts after another which keeps waiting. */
    private static void addWithItsOthers(Pass pass, VmEntry entry, Set<VmId> retried) {
        if (retried.add(entry.vm())) {
            pass.catalog.dependencies().of(entry.vm()).forEach(other -> addWithItsOthers(pass, other, retried));
        }
    }

    private static boolean isBack(Pass pass, HostId host) {
        HostFindings report = pass.reports.get(host);
        return report != null
                && report.capacity.trouble().isEmpty()
                && pass.facts.host(host).health() == CellFacts.Health.FIT;
    }

    private static Optional<Decision.StayDown> park(VmEntry entry, RecoveryRefusal code, String detail) {
        VmStatus status = VmStatus.of(
                entry,
                code == RecoveryRefusal.MAINTENANCE_STOP ? Phase.LEFT_ALONE : Phase.WAITING,
                code.code(),
                detail);
        return Optional.of(new Decision.StayDown(status));
    }
}
