package io.quorumfence.model.recovery;

import java.util.List;
import java.util.Objects;

/**
 * What the planner knows of a VM's definition. It holds no secret.
 *
 * @param needs what a host must have to run it, such as {@code path /srv/a.qcow2} or {@code bridge br0}
 * @param policy the policy in its libvirt metadata
 * @param pinned why a restart on another host is unsafe; empty if it is safe
 * @param warnings what may hinder its recovery
 */
public record VmProfile(
        String name,
        long memoryMiB,
        List<String> needs,
        VmPolicy policy,
        boolean bestEffort,
        String pinned,
        List<String> warnings) {
    public VmProfile {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(pinned, "pinned");
        needs = List.copyOf(needs);
        warnings = List.copyOf(warnings);
    }

    /** A VM that needs nothing but memory. */
    public static VmProfile plain(String name, long memoryMiB) {
        return new VmProfile(name, memoryMiB, List.of(), VmPolicy.UNSET, false, "", List.of());
    }
}
