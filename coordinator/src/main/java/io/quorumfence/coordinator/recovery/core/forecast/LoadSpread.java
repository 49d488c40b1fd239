package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.recovery.core.forecast.TrialCell.Unit;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HostUsage;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the migrations that even out memory and CPU load in a {@link TrialCell}. Each one lowers the sum of the squares
 * of the hosts' loads, so a balance ends and its next run does not undo it.
 */
final class LoadSpread {
    /** Two hosts are even if their memory differs by less than this share of the cell's average. */
    private static final double MEMORY_GAP = 0.15;

    /** The same for CPU load, as a share of a host's CPUs. Load below the floor slows no guest, and does not count. */
    private static final double CPU_GAP = 0.2;

    private static final double CPU_FLOOR = 0.25;

    /** A smaller VM's load is lost in the noise of the measurement. */
    private static final double CPU_SHARE_MIN = 0.02;

    /** Twice the average memory weighs like fully busy CPUs. */
    private static final double MEMORY_WEIGHT = 0.25;

    /** A move that would carry more of the gap only turns it around. */
    private static final double SHIFT_MAX = 1.5;

    record Candidate(Unit unit, HostId from, HostId to, double gain, String why) {}

    private record Load(HostId host, double limitMiB, double memory, int cpus, double cpu) {}

    private final TrialCell trial;
    private final List<HostId> hosts;
    private final Map<VmId, Double> busyCpus = new HashMap<>();
    private final List<Load> before;
    private final double averageMemory;
    private final double averageLimitMiB;
    private final double averageCpus;

    LoadSpread(TrialCell trial) {
        this.trial = trial;
        hosts = trial.pass.placer.available();
        hosts.forEach(host -> trial.cell
                .usage(host)
                .ifPresent(usage -> usage.vms().forEach(vm -> busyCpus.put(vm.vm(), vm.cpuPercent() / 100.0))));
        before = loads();
        averageLimitMiB = before.stream().mapToDouble(Load::limitMiB).average().orElse(1);
        averageCpus = before.stream()
                .mapToInt(Load::cpus)
                .filter(cpus -> cpus > 0)
                .average()
                .orElse(1);
        averageMemory = Math.max(
                        1,
                        before.stream()
                                .mapToDouble(host -> host.memory * host.limitMiB)
                                .average()
                                .orElse(0))
                / averageLimitMiB;
    }

    /** False while the hosts' CPU loads differ, and may still show where VMs ran a moment ago. */
    boolean isSettled() {
        DoubleSummaryStatistics cpu = before.stream()
                .filter(host -> host.cpus > 0)
                .mapToDouble(host -> Math.max(CPU_FLOOR, host.cpu))
                .summaryStatistics();
        return trial.pass.placer.recent.moved().isEmpty() || cpu.getMax() - cpu.getMin() < CPU_GAP;
    }

    /** The most useful first. Placement has not checked them. */
    Queue<Candidate> candidates() {
        List<Load> loads = loads();
        List<Load> destinations = loads.stream()
                .filter(to -> !trial.pass.placer.recent.failed().contains(to.host))
                .toList();
        Map<HostId, Load> byHost = loads.stream().collect(Collectors.toMap(Load::host, load -> load));
        Queue<Candidate> found = new PriorityQueue<>(Comparator.comparingDouble(candidate -> -candidate.gain));
        for (Unit unit : trial.units) {
            Load from = trial.hostOf(unit).map(byHost::get).orElse(null);
            if (from != null && unit.vms.stream().allMatch(this::mayMove)) {
                double cpus = unit.vms.stream()
                        .mapToDouble(vm -> busyCpus.getOrDefault(vm.vm(), 0.0))
                        .sum();
                destinations.forEach(to -> candidate(unit, cpus, from, to).ifPresent(found::add));
            }
        }
        return found;
    }

    /** A VM that has just been put somewhere on purpose has no measured load there yet. */
    private boolean mayMove(Subject vm) {
        return trial.whyImmobile(vm).isEmpty()
                && !(trial.pass.placer.recent.moved().contains(vm.vm())
                        && trial.pass
                                .catalog
                                .origin(vm.entry())
                                .awayFrom(vm.entry())
                                .isEmpty());
    }

    private Optional<Candidate> candidate(Unit unit, double cpus, Load from, Load to) {
        double memoryGap = from.memory - to.memory;
        double memoryShift = unit.sizeMiB / from.limitMiB + unit.sizeMiB / to.limitMiB;
        boolean helpsMemory = memoryGap > MEMORY_GAP * averageMemory && memoryShift <= SHIFT_MAX * memoryGap;
        double cpuGap = from.cpu - Math.max(CPU_FLOOR, to.cpu);
        boolean helpsCpu = from.cpus > 0
                && to.cpus > 0
                && cpuGap >= CPU_GAP
                && cpus / from.cpus >= CPU_SHARE_MIN
                && cpus / from.cpus + cpus / to.cpus <= SHIFT_MAX * (from.cpu - to.cpu);
        if (!helpsMemory && !helpsCpu) {
            return Optional.empty();
        }
        double gain = strain(from, 0, 0)
                + strain(to, 0, 0)
                - strain(from, -unit.sizeMiB, -cpus)
                - strain(to, unit.sizeMiB, cpus);
        String why = helpsMemory ? "evens out memory" : "evens out CPU load";
        return gain > 1e-9 ? Optional.of(new Candidate(unit, from.host, to.host, gain, why)) : Optional.empty();
    }

    private double strain(Load host, long moreMiB, double moreCpus) {
        double memory = (host.memory + moreMiB / host.limitMiB) / averageMemory;
        double cpu = host.cpus == 0 ? 0 : Math.max(0, host.cpu + moreCpus / host.cpus - CPU_FLOOR);
        return MEMORY_WEIGHT * memory * memory * host.limitMiB / averageLimitMiB + cpu * cpu * host.cpus / averageCpus;
    }

    List<BalancePlan.Load> summary() {
        List<Load> after = loads();
        return IntStream.range(0, hosts.size())
                .mapToObj(i -> new BalancePlan.Load(
                        hosts.get(i),
                        percent(before.get(i).memory),
                        percent(after.get(i).memory),
                        percent(before.get(i).cpu),
                        percent(after.get(i).cpu)))
                .toList();
    }

    private List<Load> loads() {
        Map<HostId, Double> moreCpus = new HashMap<>();
        Map<HostId, Long> usedMiB = new HashMap<>();
        for (Unit unit : trial.units) {
            for (Subject vm : unit.vms) {
                HostId host = trial.hostOf(vm);
                usedMiB.merge(host, vm.entry().profile().memoryMiB(), Long::sum);
                if (!host.equals(vm.entry().at().host())) {
                    moreCpus.merge(host, busyCpus.getOrDefault(vm.vm(), 0.0), Double::sum);
                    moreCpus.merge(vm.entry().at().host(), -busyCpus.getOrDefault(vm.vm(), 0.0), Double::sum);
                }
            }
        }
        return hosts.stream()
                .map(host -> load(host, usedMiB.getOrDefault(host, 0L), moreCpus.getOrDefault(host, 0.0)))
                .toList();
    }

    private Load load(HostId host, long usedMiB, double moreCpus) {
        double limitMiB = (double) Math.max(
                1,
                trial.pass.settings.commitLimitMiB(
                        trial.pass.placer.report(host).capacity.totalMiB()));
        HostUsage usage = trial.cell.usage(host).orElse(new HostUsage(0, 0, List.of()));
        return new Load(
                host,
                limitMiB,
                usedMiB / limitMiB,
                usage.cpus(),
                usage.cpus() == 0 ? 0 : usage.cpuPercent() / 100.0 + moreCpus / usage.cpus());
    }

    private static int percent(double share) {
        return (int) Math.max(0, Math.round(100 * share));
    }
}
