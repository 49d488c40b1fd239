package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.Packing.Item;
import io.quorumfence.coordinator.recovery.core.placement.Packing.Option;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HostMemory;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One run of the placement operation. It turns demands into the items of a {@link Packing}, and reserves nothing. */
public final class Batch {
    private record PortUser(Port port, Item item) {}

    private final Placer placer;
    private final Occupancy cell;
    private final List<HostId> hosts;
    private final Packing packing;
    private final Map<VmId, Item> items = new LinkedHashMap<>();
    private final Map<VmId, List<Demand>> unplaced = new HashMap<>();
    private final Map<String, List<Item>> byKey = new HashMap<>();
    private final Map<Integer, List<PortUser>> byPort = new HashMap<>();
    private long checks;

    /** @param demands the most important first. A keep-together group has the rank of its first VM */
    public Batch(Placer placer, List<Demand> demands) {
        this.placer = placer;
        cell = placer.cell;
        hosts = placer.available();
        int[] cpuLoads = hosts.stream().mapToInt(placer.order::cpuLoad).toArray();
        packing = new Packing(hosts.stream().map(cell::memory).toList(), host -> cpuLoads[host]);
        Map<VmId, List<Demand>> groups = new LinkedHashMap<>();
        demands.forEach(demand -> groups.computeIfAbsent(
                        cell.group(cell.subject(demand.entry())).get(0).vm(), any -> new ArrayList<>())
                .add(demand));
        groups.values().forEach(this::place);
        packing.improve();
    }

    /** The destination of each VM that has found one. */
    public Map<VmId, HostId> destinations() {
        Map<VmId, HostId> destinations = new LinkedHashMap<>();
        items.forEach((vm, item) -> destinations.put(vm, hosts.get(item.host)));
        return destinations;
    }

    /** Each of the other VMs, with the demands that had to be met on the same host. */
    Map<VmId, List<Demand>> unplaced() {
        return unplaced;
    }

    /** A measure of the time that it took. A check of a host costs about as much as ten tries of the search. */
    public long work() {
        return checks + packing.tries() / 10;
    }

    /**
     * VMs join those of their group that have a host already. If they cannot, the group is split either way, so they
     * go elsewhere: if possible to a host to which the others could follow.
     */
    private void place(List<Demand> group) {
        List<Subject> partners = placer.partners(group);
        if (!partners.isEmpty()) {
            for (HostId host : placer.hostsToJoin(group)) {
                if (admit(group, host::equals)) {
                    return;
                }
            }
            HostMemory.Need all = partners.stream()
                    .map(vm -> cell.need(vm.entry(), VmFailure.Kind.MIGRATION))
                    .reduce(placer.need(group), HostMemory.Need::plus);
            if (admit(
                    group,
                    host -> cell.memory(host).fits(all, false)
                            && !placer.keepsFailing(group, host)
                            && partners.stream()
                                    .allMatch(vm -> placer.objection(vm.entry(), VmFailure.Kind.MIGRATION, host)
                                            .isEmpty()))) {
                return;
            }
        }
        if (admit(group, host -> true)) {
            return;
        }
        Map<HostId, List<Demand>> parts = group.stream()
                .collect(Collectors.groupingBy(
                        demand -> cell.hostOf(demand.vm())
                                .orElse(demand.entry().at().host()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        // A group that was split before the failure restarts in its parts if it fits nowhere as a whole.
        boolean restartsSplit = parts.size() > 1 && group.get(0).move() == VmFailure.Kind.START;
        for (List<Demand> part : restartsSplit ? parts.values() : List.of(group)) {
            if (!restartsSplit || !admit(part, host -> true)) {
                part.forEach(demand -> unplaced.put(demand.vm(), part));
            }
        }
    }

    private boolean admit(List<Demand> group, Predicate<HostId> among) {
        HostMemory.Need need = placer.need(group);
        List<Subject> vms =
                group.stream().map(demand -> cell.subject(demand.entry())).toList();
        // A host is checked when it is first needed. Only the VMs before this group may keep it from a disk.
        Set<VmId> earlier = group.stream().anyMatch(placer::isContested) ? Set.copyOf(items.keySet()) : Set.of();
        Item item = new Item(
                need,
                hosts.size(),
                host -> among.test(hosts.get(host)) ? option(group, vms, need, host, earlier) : Optional.empty());
        item.kept =
                indexOf(group.stream().flatMap(demand -> demand.kept().stream()).findFirst());
        item.plannedBefore = indexOf(
                Optional.ofNullable(placer.recent.planned().get(group.get(0).vm())));
        vms.forEach(vm -> link(item, vm));
        boolean isAdmitted = packing.admit(item);
        if (isAdmitted) {
            group.forEach(demand -> items.put(demand.vm(), item));
        }
        return isAdmitted;
    }

    private Optional<Option> option(
            List<Demand> group, List<Subject> vms, HostMemory.Need need, int index, Set<VmId> earlier) {
        HostId host = hosts.get(index);
        checks++;
        boolean isOwn = Placer.isOwn(group, host);
        if (!cell.memory(host).fits(need, isOwn)) {
            return Optional.empty();
        }
        long trouble = 0;
        int neighbours = 0;
        long dislike = 0;
        for (int i = 0; i < group.size(); i++) {
            Demand demand = group.get(i);
            if (!demand.among().test(host)
                    || placer.unsuited(demand.entry(), demand.move(), host, earlier)
                            .isPresent()) {
                return Optional.empty();
            }
            trouble += placer.order.trouble(demand, vms.get(i), host, placer.report(host));
            neighbours += Spread.RULE.cost(vms.get(i), host, cell);
            dislike += placer.order.dislike(demand, vms.get(i), host, placer.report(host));
        }
        return Optional.of(new Option(index, isOwn, trouble, neighbours, dislike));
    }

    /** Tells the item and the earlier ones which of them must or should not meet. */
    private void link(Item item, Subject vm) {
        link(item, "name " + vm.name(), one -> one.rivals);
        KeepApart.RULE.groups(vm.policy()).forEach(group -> link(item, "apart " + group, one -> one.rivals));
        Spread.RULE.groups(vm.policy()).forEach(group -> link(item, "spread " + group, one -> one.spreadFrom));
        for (Port port : Port.fixed(vm.entry())) {
            List<PortUser> users = byPort.computeIfAbsent(port.number(), any -> new ArrayList<>());
            users.stream()
                    .filter(user -> user.port.collidesWith(port))
                    .forEach(user -> pair(item, user.item, one -> one.rivals));
            users.add(new PortUser(port, item));
        }
    }

    private void link(Item item, String key, Function<Item, List<Item>> list) {
        List<Item> earlier = byKey.computeIfAbsent(key, any -> new ArrayList<>());
        earlier.forEach(other -> pair(item, other, list));
        earlier.add(item);
    }

    private static void pair(Item item, Item earlier, Function<Item, List<Item>> list) {
        if (earlier.host != Packing.NOWHERE) {
            list.apply(item).add(earlier);
            list.apply(earlier).add(item);
        }
    }

    private int indexOf(Optional<HostId> host) {
        return host.map(hosts::indexOf).orElse(Packing.NOWHERE);
    }
}
