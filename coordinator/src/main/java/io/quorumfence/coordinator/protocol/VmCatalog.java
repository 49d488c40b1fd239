package io.quorumfence.coordinator.protocol;

import java.util.List;
import java.util.Map;

/**
 * {@code GET /v1/catalog}: what recovery knows of the VMs that run, are down or are defined. VMs are given by UUID.
 *
 * @param policies each policy that is in force once, because most VMs share theirs
 * @param transientVms those without a stored definition, which cease to exist when they stop
 * @param definedOn for each stopped VM with several definitions, the hosts that have one
 */
public record VmCatalog(List<SharedPolicy> policies, List<String> transientVms, Map<String, List<String>> definedOn) {
    public record SharedPolicy(Policy policy, List<String> vms) {}
}
