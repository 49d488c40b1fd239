package io.quorumfence.coordinator.protocol;

import java.util.List;

/**
 * Running VMs that would not come back after the loss of their host.
 *
 * @param accepted how many more there are whose policy accepts that
 * @param byOlderAgents how many other VMs have an entry without a machine, and are placed by the names of their files
 * @param vms the first 50 at risk, by name
 */
public record RiskSummary(int atRisk, int accepted, int byOlderAgents, List<PlannedVm> vms, String nextStep) {}
