package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HostMemory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reserves the memory that this host offers to VMs whose disks fail elsewhere, so that it is not offered twice. */
final class MemoryBudget {
    /** A guest touches its memory slowly, so the kernel's figure does not show a new VM for about this long. */
    private static final long GROWING_NS = 600 * Reads.SECOND;

    private record Reservation(HostMemory.Need need, long askedNs) {}

    /** Oldest first, which is their rank when memory gets short. */
    private final Map<VmId, Reservation> reserved = new LinkedHashMap<>();
    /** When each running VM came. */
    private Map<VmId, Long> arrivedNs = Map.of();

    private @Nullable List<RunningVm> running;
    private long limitMiB = Long.MAX_VALUE;
    private Map<VmId, Map<Long, Long>> hugeMiB = Map.of();
    private HostMemory free = new HostMemory(any -> 0, 0, 0, null);

    void listed(List<RunningVm> vms, long nowNs) {
        long newNs = running == null ? nowNs - GROWING_NS : nowNs;
        arrivedNs = vms.stream().collect(Collectors.toMap(RunningVm::vm, vm -> arrivedNs.getOrDefault(vm.vm(), newNs)));
        running = vms;
        reserved.keySet().removeAll(arrivedNs.keySet());
    }

    void limit(long commitLimitMiB) {
        limitMiB = commitLimitMiB;
    }

    /** Takes the kernel's figures before each answer. A reservation ends when its host has stopped asking. */
    void measured(MemoryView view, long nowNs) {
        reserved.values().removeIf(one -> nowNs - one.askedNs() > Offers.KEPT_NS);
        hugeMiB = view.hugeMiB();
        free = new HostMemory(any -> limitMiB, 0, view.availableMiB(), hugeMiB.isEmpty() ? null : view.pools());
        for (RunningVm vm : Objects.requireNonNullElse(running, List.<RunningVm>of())) {
            free.runs(need(vm.vm(), vm.memoryMiB()));
            if (nowNs - arrivedNs.getOrDefault(vm.vm(), nowNs) < GROWING_NS) {
                free.grows(need(vm.vm(), vm.memoryMiB()), view.residentMiB().applyAsLong(vm.name()));
            }
        }
    }

    private HostMemory.Need need(VmId vm, long memoryMiB) {
        return new HostMemory.Need(memoryMiB, memoryMiB, hugeMiB.getOrDefault(vm, Map.of()));
    }

    /** Makes or renews the VM's reservation; false if it does not fit. A need of no memory ends the reservation. */
    boolean reserve(DiskCalls.Need asked, long nowNs) {
        if (asked.memoryMiB() <= 0 || arrivedNs.containsKey(asked.vm())) {
            release(asked.vm());
            return true;
        }
        HostMemory left = free;
        for (Map.Entry<VmId, Reservation> earlier : reserved.entrySet()) {
            if (earlier.getKey().equals(asked.vm())) {
                break;
            }
            left = left.with(earlier.getValue().need());
        }
        HostMemory.Need need = need(asked.vm(), asked.memoryMiB());
        boolean fits = left.fits(need, false);
        if (fits) {
            reserved.put(asked.vm(), new Reservation(need, nowNs));
        }
        return fits;
    }

    void release(VmId vm) {
        reserved.remove(vm);
    }
}
