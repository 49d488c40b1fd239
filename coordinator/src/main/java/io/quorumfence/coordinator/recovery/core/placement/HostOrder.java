package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.Set;

/** Says which of the hosts that could take a VM comes first. In each figure, lower is better. */
final class HostOrder {
    /** A VM is better off on a degraded host than down. Such a host gets it after so many refusals by the others. */
    private static final int REFUSALS_PER_FAULT = 4;

    /** The first crash is more likely the VM's fault than its host's. */
    private static final int CRASHES_PER_HOST = 2;

    /** Coordinators read the load at different moments, and should still agree. */
    private static final int CPU_STEP_PERCENT = 10;

    /** Leaves room for the sums over a keep-together group. */
    private static final int BITS_PER_REASON = 12;

    private final Catalog catalog;
    private final Occupancy cell;
    private final Set<HostId> failed;

    HostOrder(Catalog catalog, Occupancy cell, Set<HostId> failed) {
        this.catalog = catalog;
        this.cell = cell;
        this.failed = failed;
    }

    /**
     * Not degraded and without refusals, then without crashes of this VM, then with quick storage, then the one to
     * retry.
     */
    long trouble(Demand demand, Subject vm, HostId host, HostFindings report) {
        VmEntry entry = demand.entry();
        return inOrder(
                demand.refusalsBy(host)
                        + REFUSALS_PER_FAULT * report.vitals.faults(entry).size(),
                count(keepsCrashing(vm, host)),
                count(report.isSlowFor(entry)),
                count(entry.failuresOn(host, demand.move()) + entry.failuresOn(host, VmFailure.Kind.IMAGE_LOCK) == 0));
    }

    /** The part of a {@link #trouble} that may keep the VM from working: faults, refusals and crashes. */
    static long harm(long trouble) {
        return trouble >> (2 * BITS_PER_REASON);
    }

    /** Without a recent failure, then preferred, then the VM's own, then with all its parts, then with a replica. */
    long dislike(Demand demand, Subject vm, HostId host, HostFindings report) {
        // A VM that a balance has moved in its trial must be judged as it would be in the next run.
        boolean isOwn = host.equals(vm.entry().home())
                && cell.hostOf(vm.vm())
                        .orElse(vm.entry().at().host())
                        .equals(vm.entry().at().host());
        return inOrder(
                count(!isOwn && failed.contains(host)),
                PreferredHosts.RULE.cost(vm, host, cell),
                count(!isOwn),
                2 * count(report.isSecondBest(vm.entry(), demand.move())) + count(report.lacksReplica(vm.entry())));
    }

    /** A host that does not report its load counts as half busy. */
    int cpuLoad(HostId host) {
        return cell.usage(host).map(HostUsage::cpuPercent).orElse(50) / CPU_STEP_PERCENT;
    }

    /** Whether the VM is to try another host, and this is its present one or one that it has had to leave. */
    boolean keepsCrashing(Subject vm, HostId host) {
        VmEntry entry = vm.entry();
        return entry.state() == VmEntry.State.CRASHED
                && entry.crashes() > 0
                && entry.crashes() >= Math.min(CRASHES_PER_HOST, vm.policy().maxRestartsOrDefault())
                && (host.equals(entry.at().host())
                        || (entry.crashes() > CRASHES_PER_HOST
                                && catalog.origin(entry).awayFrom(entry).stream()
                                        .anyMatch(home -> home.host().equals(host))));
    }

    private static long inOrder(int first, int second, int third, int fourth) {
        return ((((((long) first << BITS_PER_REASON) + second) << BITS_PER_REASON) + third) << BITS_PER_REASON)
                + fourth;
    }

    private static int count(boolean applies) {
        return applies ? 1 : 0;
    }
}
