package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;

/** {@code spread}: two VMs of a group share a host only if one would otherwise stay down or block a drain. */
enum Spread implements SeparatingRule {
    RULE;

    @Override
    public Strength strength() {
        return Strength.SOFT;
    }

    @Override
    public String noun() {
        return "spread group";
    }

    @Override
    public List<String> groups(VmPolicy policy) {
        return policy.spreadOrDefault();
    }
}
