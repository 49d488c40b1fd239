package io.quorumfence.model.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the planner knows of a VM's definition. It holds no secret.
 *
 * @param needs what a host must have to run it, such as {@code path /srv/a.qcow2} or {@code bridge br0}
 * @param policy the policy in its libvirt metadata
 * @param pinned why a restart on another host is unsafe for an agent that does not know {@link Machine}; else empty
 * @param startsAtBoot its host may start it at the next boot, and no hook would stop that
 * @param warnings what may hinder its recovery
 */
public record VmProfile(
        String name,
        long memoryMiB,
        List<String> needs,
        VmPolicy policy,
        boolean bestEffort,
        String pinned,
        boolean startsAtBoot,
        List<String> warnings) {
    /** One of the {@code warnings}, so that every release keeps and shows it. */
    public static final String CAME_BACK_PAUSED =
            "it came back paused, as it was before the failure, and its guest has not booted";

    private static final String SAVED = "its memory was saved there when the host shut down";

    /** Only in a {@link StoredVm}, which no older release reads. */
    private static final String SAVED_BY_OWNER = "its memory was saved there (virsh managedsave-remove discards it)";

    public VmProfile {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(pinned, "pinned");
        needs = List.copyOf(needs);
        warnings = List.copyOf(warnings);
    }

    /** A VM that needs nothing but memory. */
    public static VmProfile plain(String name, long memoryMiB) {
        return new VmProfile(name, memoryMiB, List.of(), VmPolicy.UNSET, false, "", false, List.of());
    }

    public VmProfile startingAtBoot() {
        return new VmProfile(name, memoryMiB, needs, policy, bestEffort, pinned, true, warnings);
    }

    /** Without the autostart or saved memory that tied it to its host. */
    public VmProfile untied() {
        return new VmProfile(name, memoryMiB, needs, policy, bestEffort, "", false, warnings);
    }

    public VmProfile warnedOf(List<String> more) {
        List<String> all = Stream.concat(warnings.stream(), more.stream()).toList();
        return more.isEmpty()
                ? this
                : new VmProfile(name, memoryMiB, needs, policy, bestEffort, pinned, startsAtBoot, all);
    }

    /** Saved while its host shut down. Every release leaves a VM that starts at boot on its own host. */
    public VmProfile saved() {
        return new VmProfile(name, memoryMiB, needs, policy, bestEffort, SAVED, true, warnings);
    }

    public VmProfile savedByOwner() {
        return new VmProfile(name, memoryMiB, needs, policy, bestEffort, SAVED_BY_OWNER, startsAtBoot, warnings);
    }

    /** Whether recovery started it paused, and nobody has resumed it since. */
    public boolean cameBackPaused() {
        return warnings.contains(CAME_BACK_PAUSED);
    }

    public VmProfile withCameBackPaused(boolean isPaused) {
        List<String> next = new ArrayList<>(warnings);
        next.remove(CAME_BACK_PAUSED);
        if (isPaused) {
            next.add(CAME_BACK_PAUSED);
        }
        return new VmProfile(name, memoryMiB, needs, policy, bestEffort, pinned, startsAtBoot, next);
    }

    public boolean resumes() {
        return pinned.equals(SAVED) || pinned.equals(SAVED_BY_OWNER);
    }

    /** Why it restarts on its own host only. Naming hosts in its policy lifts only {@code pinned}. */
    public Optional<String> tie(VmPolicy inForce) {
        if (resumes()) {
            return Optional.of(pinned);
        }
        if (startsAtBoot) {
            return Optional.of("autostart or libvirt-guests may start it there again, and hook.mode is not enforce");
        }
        return pinned.isEmpty() || !inForce.hostsOrDefault().isEmpty() ? Optional.empty() : Optional.of(pinned);
    }
}
