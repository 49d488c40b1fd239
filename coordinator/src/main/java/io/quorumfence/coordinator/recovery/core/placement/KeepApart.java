package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Optional;

/** {@code apart}: two VMs of a group are never placed on one host. */
enum KeepApart implements SeparatingRule {
    RULE;

    @Override
    public Strength strength() {
        return Strength.STRICT;
    }

    @Override
    public String noun() {
        return "keep-apart group";
    }

    @Override
    public List<String> groups(VmPolicy policy) {
        return policy.apartOrDefault();
    }

    @Override
    public Optional<String> objection(Subject vm, HostId host, Occupancy cell) {
        return neighbours(vm, host, cell).map(others -> "has " + others);
    }
}
