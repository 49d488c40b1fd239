package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Optional;

/** {@code hosts}: the VM is placed only on these. */
public enum AllowedHosts implements PlacementRule {
    RULE;

    @Override
    public Strength strength() {
        return Strength.STRICT;
    }

    @Override
    public boolean appliesTo(VmPolicy policy) {
        return !policy.hostsOrDefault().isEmpty();
    }

    @Override
    public int cost(Subject vm, HostId host, Occupancy cell) {
        return allows(vm, host) ? 0 : 1;
    }

    @Override
    public Optional<String> breach(Subject vm, HostId host, Occupancy cell) {
        return objection(vm, host, cell)
                .map(any -> "it runs on " + host + ", but its allowed hosts are "
                        + Phrases.some(vm.policy().hostsOrDefault()));
    }

    @Override
    public Optional<String> objection(Subject vm, HostId host, Occupancy cell) {
        return allows(vm, host) ? Optional.empty() : Optional.of("is not an allowed host");
    }

    @Override
    public Optional<String> contradiction(List<Subject> vms) {
        List<Subject> limited =
                vms.stream().filter(vm -> appliesTo(vm.policy())).toList();
        boolean haveOne = limited.isEmpty()
                || limited.get(0).policy().hostsOrDefault().stream()
                        .anyMatch(host -> limited.stream().allMatch(vm -> allows(vm, host)));
        return haveOne
                ? Optional.empty()
                : Optional.of(PlacementRule.names(limited) + " must stay together, but have no allowed host in common");
    }

    public static boolean allows(Subject vm, HostId host) {
        List<HostId> allowed = vm.policy().hostsOrDefault();
        return allowed.isEmpty() || allowed.contains(host);
    }
}
