package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.UsageReport;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The hosts' last reported memory and CPU, from which {@code qf hosts} shows operators where room is left. Pure. */
final class HostLoads {
    private HostLoads() {}

    /** @param withVms the ids of the hosts whose VMs are listed too, or {@code *} for all */
    static Reply report(List<CellView> cells, Function<CellId, Optional<Planner>> planners, List<String> withVms) {
        Set<String> known = new HashSet<>(Set.of("*"));
        cells.forEach(view -> view.hosts().forEach(host -> known.add(host.value())));
        if (!known.containsAll(withVms)) {
            return Reply.refusal(404, ApiRefusal.UNKNOWN_HOST, "?vms= takes the id of one of the cell's hosts, or *");
        }
        Predicate<HostId> isAsked = host -> withVms.contains("*") || withVms.contains(host.value());
        List<UsageReport.CellUsage> usage = cells.stream()
                .map(view -> new UsageReport.CellUsage(
                        view.cell().value(),
                        planners.apply(view.cell())
                                .map(planner -> of(planner, view, isAsked))
                                .orElse(List.of())))
                .toList();
        return Reply.json(200, new UsageReport(usage));
    }

    /** @param withVms the hosts whose VMs are listed too */
    static List<UsageReport.HostLoad> of(Planner planner, CellView view, Predicate<HostId> withVms) {
        Optional<CellFacts> facts = CellFacts.of(view);
        Map<HostId, List<VmEntry>> running = planner.catalog().wanted().stream()
                .filter(entry -> entry.state() == VmEntry.State.RUNNING
                        && facts.filter(known -> known.isDown(entry)).isEmpty())
                .collect(Collectors.groupingBy(entry -> entry.at().host()));
        Map<HostId, List<String>> away = planner.returns().stream()
                .filter(vm -> vm.state() != ReturnStatus.State.RETURNING)
                .collect(Collectors.groupingBy(
                        ReturnStatus::home,
                        Collectors.mapping(vm -> vm.entry().vm().toString(), Collectors.toList())));
        List<UsageReport.HostLoad> loads = new ArrayList<>();
        for (HostId host : view.hosts()) {
            planner.capacity(host).filter(capacity -> capacity.totalMiB() > 0).ifPresent(capacity -> {
                List<VmEntry> vms = running.getOrDefault(host, List.of());
                Optional<HostUsage> usage =
                        Optional.ofNullable(capacity.survey().usage());
                loads.add(new UsageReport.HostLoad(
                        host.value(),
                        capacity.totalMiB(),
                        Math.min(capacity.totalMiB(), capacity.availableMiB()),
                        vms.stream()
                                .mapToLong(entry -> entry.profile().memoryMiB())
                                .sum(),
                        usage.map(HostUsage::cpus).orElse(null),
                        usage.map(HostUsage::cpuPercent).orElse(null),
                        away.getOrDefault(host, List.of()),
                        withVms.test(host) ? vms(vms, usage) : null));
            });
        }
        return loads;
    }

    private static List<UsageReport.VmLoad> vms(List<VmEntry> entries, Optional<HostUsage> usage) {
        Map<VmId, HostUsage.Vm> measured = new HashMap<>();
        usage.ifPresent(host -> host.vms().forEach(vm -> measured.put(vm.vm(), vm)));
        return entries.stream()
                .map(entry -> {
                    HostUsage.Vm vm = measured.get(entry.vm());
                    return new UsageReport.VmLoad(
                            entry.vm().toString(),
                            entry.profile().memoryMiB(),
                            vm == null ? null : vm.residentMiB(),
                            vm == null ? null : vm.cpuPercent());
                })
                .sorted(Comparator.comparingLong(UsageReport.VmLoad::memoryMiB).reversed())
                .toList();
    }
}
