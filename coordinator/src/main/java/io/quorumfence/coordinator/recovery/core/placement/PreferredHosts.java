package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Optional;

/** {@code prefer}: these hosts come first, in their order. */
public enum PreferredHosts implements PlacementRule {
    RULE;

    @Override
    public Strength strength() {
        return Strength.WISH;
    }

    @Override
    public boolean appliesTo(VmPolicy policy) {
        return !policy.preferOrDefault().isEmpty();
    }

    @Override
    public int cost(Subject vm, HostId host, Occupancy cell) {
        List<HostId> preferred = vm.policy().preferOrDefault();
        return preferred.contains(host) ? preferred.indexOf(host) : preferred.size();
    }

    @Override
    public Optional<String> breach(Subject vm, HostId host, Occupancy cell) {
        List<HostId> preferred = vm.policy().preferOrDefault();
        return preferred.isEmpty() || preferred.contains(host)
                ? Optional.empty()
                : Optional.of("it runs on " + host + " instead of a preferred host (" + Phrases.some(preferred) + ")");
    }

    @Override
    public Optional<String> contradiction(List<Subject> vms) {
        return vms.stream()
                .filter(any -> vms.size() == 1)
                .flatMap(vm -> vm.policy().preferOrDefault().stream()
                        .filter(host -> !AllowedHosts.allows(vm, host))
                        .map(host -> vm.name() + " prefers " + host + ", which is not one of its allowed hosts"))
                .findFirst();
    }
}
