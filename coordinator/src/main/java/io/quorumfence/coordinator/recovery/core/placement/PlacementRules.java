package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Optional;

/** Lists all placement rules, for the checks that must apply each of them. */
public final class PlacementRules {
    public static final List<PlacementRule> ALL =
            List.of(AllowedHosts.RULE, KeepApart.RULE, KeepTogether.RULE, Spread.RULE, PreferredHosts.RULE);

    private PlacementRules() {}

    public static Optional<String> anyContradiction(List<Subject> vms) {
        return ALL.stream().flatMap(rule -> rule.contradiction(vms).stream()).findFirst();
    }

    public static boolean anyAppliesTo(VmPolicy policy) {
        for (PlacementRule rule : ALL) {
            if (rule.appliesTo(policy)) {
                return true;
            }
        }
        return false;
    }
}
