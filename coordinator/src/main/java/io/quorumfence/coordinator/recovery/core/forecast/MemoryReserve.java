package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/** Estimates for the status how many host failures the memory would survive, by losing the largest hosts first. */
final class MemoryReserve {
    private record Host(long freeMiB, List<Long> vmsMiB) {
        long usedMiB() {
            return vmsMiB.stream().mapToLong(Long::longValue).sum();
        }
    }

    private MemoryReserve() {}

    /** Ordinary memory and each size of huge pages are packed by themselves. */
    static int survives(Pass pass) {
        Map<Long, Map<HostId, List<Long>>> bySize = new TreeMap<>();
        pass.catalog.wanted().stream()
                .filter(entry -> entry.state() == VmEntry.State.RUNNING && !pass.facts.isDown(entry))
                .filter(pass::counts)
                .forEach(entry -> pass.placer.usedMiB(entry).forEach((pageKiB, usedMiB) -> {
                    if (usedMiB > 0) {
                        bySize.computeIfAbsent(pageKiB, size -> new HashMap<>())
                                .computeIfAbsent(entry.at().host(), host -> new ArrayList<>())
                                .add(usedMiB);
                    }
                }));
        return bySize.entrySet().stream()
                .mapToInt(size -> survives(pass, size.getKey(), size.getValue()))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private static int survives(Pass pass, long pageKiB, Map<HostId, List<Long>> vms) {
        List<Host> hosts = pass.facts.hosts().keySet().stream()
                .map(host -> new Host(pass.placer.freeMiB(host, pageKiB), vms.getOrDefault(host, List.of())))
                .filter(host -> host.freeMiB > 0 || !host.vmsMiB.isEmpty())
                .sorted(Comparator.<Host>comparingLong(host -> host.freeMiB + host.usedMiB())
                        .thenComparingLong(Host::usedMiB)
                        .reversed())
                .toList();
        List<Long> lostMiB = new ArrayList<>();
        for (int lost = 1; lost <= hosts.size(); lost++) {
            lostMiB.addAll(hosts.get(lost - 1).vmsMiB);
            lostMiB.sort(Comparator.reverseOrder());
            if (!fit(lostMiB, hosts.subList(lost, hosts.size()))) {
                return lost - 1;
            }
        }
        return hosts.size();
    }

    /** Each VM goes to the emptiest host, as in a failover. */
    private static boolean fit(List<Long> vmsMiB, List<Host> hosts) {
        PriorityQueue<Long> freeMiB = new PriorityQueue<>(Comparator.reverseOrder());
        hosts.forEach(host -> freeMiB.add(host.freeMiB));
        for (long neededMiB : vmsMiB) {
            Long mostMiB = freeMiB.poll();
            if (mostMiB == null || mostMiB < neededMiB) {
                return false;
            }
            freeMiB.add(mostMiB - neededMiB);
        }
        return true;
    }
}
