package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A rule whose groups name VMs that belong on different hosts. */
interface SeparatingRule extends PlacementRule {
    /** What messages call such a group. */
    String noun();

    List<String> groups(VmPolicy policy);

    @Override
    default boolean appliesTo(VmPolicy policy) {
        return !groups(policy).isEmpty();
    }

    @Override
    default int cost(Subject vm, HostId host, Occupancy cell) {
        int cost = 0;
        for (String group : groups(vm.policy())) {
            cost += cell.others(vm, this, group, host).size();
        }
        return cost;
    }

    @Override
    default Optional<String> breach(Subject vm, HostId host, Occupancy cell) {
        return neighbours(vm, host, cell).map(others -> "it shares " + host + " with " + others);
    }

    /** Names the VMs on the host that are in one of this VM's groups, and that group. */
    default Optional<String> neighbours(Subject vm, HostId host, Occupancy cell) {
        for (String group : groups(vm.policy())) {
            List<Subject> others = cell.others(vm, this, group, host);
            if (!others.isEmpty()) {
                return Optional.of(PlacementRule.names(others) + " of " + noun() + " " + group);
            }
        }
        return Optional.empty();
    }

    @Override
    default Optional<String> contradiction(List<Subject> vms) {
        Map<String, Subject> first = new HashMap<>();
        for (Subject vm : vms) {
            for (String group : groups(vm.policy())) {
                Subject other = first.computeIfAbsent(group, any -> vm);
                if (!other.vm().equals(vm.vm())) {
                    return Optional.of(PlacementRule.names(List.of(vm, other)) + " must stay together, but are both in "
                            + noun() + " " + group);
                }
                if (vm.policy().togetherOrDefault().contains(group)) {
                    return Optional.of(group + " cannot be both a keep-together group and a " + noun());
                }
            }
        }
        return Optional.empty();
    }
}
