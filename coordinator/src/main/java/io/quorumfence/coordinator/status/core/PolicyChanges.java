package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.protocol.Policy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Words a change of a VM's policy for its history. Pure. */
public final class PolicyChanges {
    private record Rule(String label, Function<Policy, Object> value) {
        String in(Policy policy) {
            Object set = value.apply(policy);
            if (set instanceof List<?> names) {
                return names.isEmpty()
                        ? "none"
                        : names.stream().map(String::valueOf).collect(Collectors.joining(", "));
            }
            return set instanceof Boolean isOn ? isOn ? "yes" : "no" : set.toString();
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule("Restart after a failure", Policy::restart),
            new Rule("Priority", Policy::priority),
            new Rule("Allowed hosts", policy -> policy.hosts().isEmpty() ? "any" : policy.hosts()),
            new Rule("Preferred hosts", Policy::prefer),
            new Rule("Keep-together groups", Policy::together),
            new Rule("Keep-apart groups", Policy::apart),
            new Rule("Spread groups", Policy::spread),
            new Rule("In a drain", Policy::maintenance),
            new Rule("Start after", Policy::after),
            new Rule("Longest wait for other VMs", Policy::afterTimeout),
            new Rule("Ready after", Policy::ready),
            new Rule("Reset if hung for", Policy::resetAfter),
            new Rule("Restarts after crashes", Policy::maxRestarts),
            new Rule("Risk accepted", Policy::acceptRisk));

    private PolicyChanges() {}

    /** Empty if the policy in force is the same. */
    public static Optional<String> told(String by, Policy before, Policy after) {
        return Optional.of(RULES.stream()
                        .filter(rule -> !rule.in(before).equals(rule.in(after)))
                        .map(rule -> rule.label + ": " + rule.in(after) + " (was " + rule.in(before) + ").")
                        .collect(Collectors.joining(" ")))
                .filter(changes -> !changes.isEmpty())
                .map(changes -> by + " changed its policy. " + changes);
    }
}
