package io.quorumfence.coordinator.protocol;

import io.quorumfence.model.message.Severity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is wrong in a cell, or with severity {@code info} one that is planned.
 *
 * @param code that of an alert, or one of those that the reference of monitoring lists for findings
 * @param text whole sentences that name the host and the VMs
 * @param nextStep what an operator should do; empty if nothing
 * @param host the host that it concerns; null if it concerns the whole cell or only VMs
 */
public record Finding(
        String code,
        Severity severity,
        String text,
        String nextStep,
        @Nullable String host,
        List<VmRef> vms) {}
