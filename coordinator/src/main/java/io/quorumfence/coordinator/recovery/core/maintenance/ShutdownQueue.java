package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The order in which VMs leave a host that shuts down: by priority, then the smaller one first, so that as many as
 * possible arrive in time. A VM that would miss the expected end of the wait goes last, and one that would miss the
 * latest possible end even at the link's full speed does not begin.
 */
final class ShutdownQueue {
    /** The default of QF_DRAIN_WAIT in quorumfence-drain.service, and the most that the unit allows. */
    private static final long WAIT_MS = 600_000;

    private static final long WAIT_MAX_MS = 1_400_000;

    private final List<VmEntry> due = new ArrayList<>();
    private final Map<VmId, VmStatus> deferred = new HashMap<>();

    /** @param movable the host's VMs that have a destination and are not under way */
    ShutdownQueue(Pass pass, HostId host, long waitedMs, List<VmEntry> movable) {
        List<VmEntry> underWay = pass.migratingFrom(host);
        long plannedBytes = pass.times.estimate(host, underWay).bytes();
        List<VmEntry> late = new ArrayList<>();
        for (VmEntry entry : movable.stream().sorted(pass.smallestFirst()).toList()) {
            long bytes = plannedBytes + pass.times.leftBytes(entry);
            long endMs = pass.times.durationMs(host, bytes, underWay.size() + due.size() + 1);
            if (endMs <= WAIT_MS - waitedMs) {
                plannedBytes = bytes;
                due.add(entry);
            } else {
                late.add(entry);
            }
        }
        for (VmEntry entry : late) {
            long leastMs = pass.times.leastMs(entry).orElse(0L);
            if (leastMs > WAIT_MAX_MS - waitedMs) {
                deferred.put(entry.vm(), tooLong(entry, leastMs));
            } else if (underWay.isEmpty() && due.isEmpty()) {
                due.add(entry);
            } else {
                deferred.put(entry.vm(), last(entry));
            }
        }
    }

    /** The VMs that may begin, in their order. */
    List<VmEntry> due() {
        return due;
    }

    /** Why the VM is not among them. */
    Optional<VmStatus> deferral(VmEntry entry) {
        return Optional.ofNullable(deferred.get(entry.vm()));
    }

    private static VmStatus last(VmEntry entry) {
        return VmStatus.of(
                entry,
                Phase.WAITING,
                StartRefusal.THROTTLED.code(),
                "it may not arrive before " + entry.at().host() + " shuts down, so other VMs go first");
    }

    private static VmStatus tooLong(VmEntry entry, long leastMs) {
        return VmStatus.of(
                entry,
                Phase.BLOCKED,
                RecoveryRefusal.MIGRATION_TOO_LONG.code(),
                "its migration needs at least " + Phrases.roughly(leastMs) + ", and the shutdown of "
                        + entry.at().host() + " does not wait that long");
    }
}
