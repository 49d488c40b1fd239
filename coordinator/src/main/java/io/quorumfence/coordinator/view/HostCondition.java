package io.quorumfence.coordinator.view;

import java.util.List;

/**
 * How one host is.
 *
 * @param text the state in one or two sentences that name the host
 * @param nextStep what an operator should do; empty if nothing
 * @param drained recovery moves its VMs away and places none there
 * @param vms how many VMs have it as their {@link VmCondition#host}
 * @param alerts those that concern it, whichever host raised them
 */
public record HostCondition(
        String host,
        HostState state,
        String text,
        String nextStep,
        SelfFencing selfFencing,
        boolean drained,
        int vms,
        List<Alert> alerts) {}
