package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.VmId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The memory that this host has reserved for other hosts' VMs, across all questions and all hosts that ask. */
final class MemoryBudget {
    /** A guest touches its memory slowly, so the kernel's figure does not show a new VM for about this long. */
    private static final long GROWING_NS = 600 * Reads.SECOND;

    private record Reservation(long memoryMiB, long askedNs) {}

    /** Oldest first, which is their rank when memory gets short. */
    private final Map<VmId, Reservation> reserved = new LinkedHashMap<>();

    private Set<VmId> running = Set.of();
    private long committedMiB;
    private long limitMiB = Long.MAX_VALUE;
    private long freeMiB;

    /** Committed and available memory before the latest VMs arrived. */
    private long earlierCommittedMiB;

    private long earlierAvailableMiB;
    private long grewNs = Timing.NEVER;
    private long measuredNs = Timing.NEVER;

    void listed(List<RunningVm> vms, long nowNs) {
        long sumMiB = vms.stream().mapToLong(RunningVm::memoryMiB).sum();
        grewNs = sumMiB > committedMiB ? nowNs : grewNs;
        committedMiB = sumMiB;
        running = vms.stream().map(RunningVm::vm).collect(Collectors.toSet());
        reserved.keySet().removeAll(running);
    }

    void limit(long commitLimitMiB) {
        limitMiB = commitLimitMiB;
    }

    /** Takes the kernel's figure before each answer. A reservation ends when its host has stopped asking. */
    void measured(long availableMiB, long nowNs) {
        reserved.values().removeIf(one -> nowNs - one.askedNs() > Offers.KEPT_NS);
        if (committedMiB <= earlierCommittedMiB || nowNs - Math.min(grewNs, measuredNs) > GROWING_NS) {
            earlierCommittedMiB = committedMiB;
            earlierAvailableMiB = availableMiB;
        }
        measuredNs = nowNs;
        long arrivedMiB = committedMiB - earlierCommittedMiB;
        freeMiB = Math.min(Math.min(availableMiB, earlierAvailableMiB - arrivedMiB), limitMiB - committedMiB);
    }

    /** Makes or renews the VM's reservation; false if it does not fit. A need of no memory ends the reservation. */
    boolean reserve(DiskCalls.Need need, long nowNs) {
        if (need.memoryMiB() <= 0 || running.contains(need.vm())) {
            release(need.vm());
            return true;
        }
        long leftMiB = freeMiB
                - reserved.entrySet().stream()
                        .takeWhile(entry -> !entry.getKey().equals(need.vm()))
                        .mapToLong(entry -> entry.getValue().memoryMiB())
                        .sum();
        boolean fits = need.memoryMiB() <= leftMiB;
        if (fits) {
            reserved.put(need.vm(), new Reservation(need.memoryMiB(), nowNs));
        }
        return fits;
    }

    void release(VmId vm) {
        reserved.remove(vm);
    }
}
