package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * {@code together}: the VMs of a group are placed as one. No check of a single VM could do that, because the first VM
 * might take a host that is too small for the second. {@link Batch} therefore packs them as one item.
 */
public enum KeepTogether implements PlacementRule {
    RULE;

    @Override
    public Strength strength() {
        return Strength.STRICT;
    }

    @Override
    public boolean appliesTo(VmPolicy policy) {
        return !policy.togetherOrDefault().isEmpty();
    }

    @Override
    public int cost(Subject vm, HostId host, Occupancy cell) {
        return elsewhere(vm, host, cell).size();
    }

    @Override
    public Optional<String> breach(Subject vm, HostId host, Occupancy cell) {
        return Optional.of(elsewhere(vm, host, cell))
                .filter(others -> !others.isEmpty())
                .map(others -> "it runs on " + host + " without " + PlacementRule.names(others) + " of " + named(vm));
    }

    @Override
    public Optional<String> contradiction(List<Subject> vms) {
        Occupants host = new Occupants(vms.get(0).entry().at().host());
        for (Subject vm : vms) {
            if (host.collidesOnEveryHost(vm.entry())) {
                return Optional.of(vm.name() + " has the name or a fixed port of another VM of " + named(vm));
            }
            host.add(vm.entry());
        }
        return Optional.empty();
    }

    public static String named(Subject vm) {
        return "keep-together group " + Phrases.some(vm.policy().togetherOrDefault());
    }

    /**
     * For each VM that has the rule, all VMs that it must share a host with, itself included. Groups that overlap
     * merge.
     */
    public static Map<VmId, List<Subject>> groups(List<Subject> vms) {
        Map<String, List<Subject>> byName = new HashMap<>();
        vms.forEach(vm -> vm.policy()
                .togetherOrDefault()
                .forEach(name ->
                        byName.computeIfAbsent(name, any -> new ArrayList<>()).add(vm)));
        Map<VmId, List<Subject>> groups = new HashMap<>();
        for (Subject first : vms) {
            List<Subject> group = new ArrayList<>();
            Deque<String> open = new ArrayDeque<>(first.policy().togetherOrDefault());
            while (!open.isEmpty()) {
                for (Subject vm : Objects.requireNonNullElse(byName.remove(open.remove()), List.<Subject>of())) {
                    if (groups.putIfAbsent(vm.vm(), group) == null) {
                        group.add(vm);
                        open.addAll(vm.policy().togetherOrDefault());
                    }
                }
            }
        }
        return groups;
    }

    private static List<Subject> elsewhere(Subject vm, HostId host, Occupancy cell) {
        return cell.group(vm).stream()
                .filter(other -> !other.vm().equals(vm.vm()))
                .filter(other -> cell.hostOf(other.vm())
                        .filter(there -> !there.equals(host))
                        .isPresent())
                .toList();
    }
}
