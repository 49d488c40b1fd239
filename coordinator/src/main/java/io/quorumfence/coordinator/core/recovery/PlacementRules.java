package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.PlacementRule.Subject;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Optional;

/** The list of the rules. */
final class PlacementRules {
    static final List<PlacementRule> ALL =
            List.of(AllowedHosts.RULE, KeepApart.RULE, KeepTogether.RULE, Spread.RULE, PreferredHosts.RULE);

    private PlacementRules() {}

    static Optional<String> anyContradiction(List<Subject> vms) {
        return ALL.stream().flatMap(rule -> rule.contradiction(vms).stream()).findFirst();
    }

    static boolean anyAppliesTo(VmPolicy policy) {
        for (PlacementRule rule : ALL) {
            if (rule.appliesTo(policy)) {
                return true;
            }
        }
        return false;
    }
}
