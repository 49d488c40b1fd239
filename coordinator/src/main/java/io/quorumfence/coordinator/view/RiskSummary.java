package io.quorumfence.coordinator.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Running VMs that would not come back after the loss of their host.
 *
 * @param accepted how many more there are whose policy accepts that
 * @param byOlderAgents how many other VMs are placed by the rule of older agents
 * @param vms the first 50 at risk, by name
 * @param nextStep null from a coordinator of an earlier release
 */
public record RiskSummary(
        int atRisk,
        int accepted,
        int byOlderAgents,
        List<PlannedVm> vms,
        @Nullable String nextStep) {}
