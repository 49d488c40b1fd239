package io.quorumfence.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one host is.
 *
 * @param text the state in one or two sentences that name the host
 * @param nextStep what an operator should do; empty if nothing
 * @param drained recovery moves its VMs away and places none there
 * @param vms how many VMs have it as their {@link VmCondition#host}
 * @param alerts those that concern it, whichever host raised them
 * @param suspendedForMs how long a hold keeps it from being fenced; absent without one
 * @param drainedForReboot the drain is that of {@code qf cell reboot}, whose command may have left the host unfit
 */
public record HostCondition(
        String host,
        HostState state,
        String text,
        String nextStep,
        SelfFencing selfFencing,
        boolean drained,
        int vms,
        List<Alert> alerts,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long suspendedForMs,
        boolean drainedForReboot) {}
