package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one host is.
 *
 * @param text the state in one or two sentences that name the host
 * @param nextStep what an operator should do; empty if nothing
 * @param drained an operator has ordered a drain, so recovery places no VM there. {@code drain} tells how far that is
 * @param vms how many VMs have it as their {@link VmCondition#host}
 * @param alerts those that concern it, whichever host raised them
 * @param suspendedForMs how long a hold keeps it from being fenced; absent without one
 * @param drainedForReboot the drain is that of {@code qf cell reboot}, whose command may have left the host unfit
 * @param drain empty without a drain; else {@link #DRAINING}, {@link #BLOCKED} or {@link #DRAINED}
 * @param remaining the VMs that a drain has yet to move. Their conditions say why they stay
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
        boolean drainedForReboot,
        String drain,
        List<VmRef> remaining) {
    /** VMs are leaving, or it is not known whether the host has any. */
    public static final String DRAINING = "draining";

    /** A VM stays until something changes. */
    public static final String BLOCKED = "blocked";

    /** The host is known to have no VM. */
    public static final String DRAINED = "drained";
}
