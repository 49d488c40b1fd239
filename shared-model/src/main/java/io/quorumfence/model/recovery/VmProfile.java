package io.quorumfence.model.recovery;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the planner knows of a VM's definition. It holds no secret.
 *
 * @param needs what a host must have to run it, such as {@code path /srv/a.qcow2} or {@code bridge br0}
 * @param policy the policy in its libvirt metadata
 * @param pinned why a restart on another host is unsafe for an agent that does not know {@link Machine}; else empty
 * @param startsAtBoot its host may start it at the next boot, and no hook would stop that
 * @param warnings what may hinder its recovery
 * @param plannedStop null unless recovery itself has stopped it
 * @param cameBackPaused recovery started it paused, and nobody has resumed it since
 * @param savedMemory null unless its next start resumes it from a file on its host
 */
public record VmProfile(
        String name,
        long memoryMiB,
        List<String> needs,
        VmPolicy policy,
        boolean bestEffort,
        String pinned,
        boolean startsAtBoot,
        List<String> warnings,
        UnknownFields unknown,
        @Nullable PlannedStop plannedStop,
        boolean cameBackPaused,
        @Nullable SavedMemory savedMemory) {
    /** What operators are told of a VM that {@link #cameBackPaused}. */
    public static final String CAME_BACK_PAUSED = CatalogCodec.PAUSED;

    /** How a VM's memory came to be saved. */
    public enum SavedMemory {
        /** While its host shut down. */
        WITH_HOST,
        BY_OWNER
    }

    public VmProfile {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(pinned, "pinned");
        needs = List.copyOf(needs);
        warnings = List.copyOf(warnings);
    }

    /** Reads the fields as {@link CatalogCodec} spells them. */
    public VmProfile(
            String name,
            long memoryMiB,
            List<String> needs,
            VmPolicy policy,
            boolean bestEffort,
            String pinned,
            boolean startsAtBoot,
            List<String> warnings,
            UnknownFields unknown) {
        this(
                name,
                memoryMiB,
                needs,
                policy,
                bestEffort,
                CatalogCodec.savedMemory(pinned) == null ? pinned : "",
                startsAtBoot,
                CatalogCodec.plainWarnings(warnings),
                unknown,
                CatalogCodec.plannedStop(warnings),
                warnings.contains(CatalogCodec.PAUSED),
                CatalogCodec.savedMemory(pinned));
    }

    public VmProfile(
            String name,
            long memoryMiB,
            List<String> needs,
            VmPolicy policy,
            boolean bestEffort,
            String pinned,
            boolean startsAtBoot,
            List<String> warnings) {
        this(name, memoryMiB, needs, policy, bestEffort, pinned, startsAtBoot, warnings, UnknownFields.NONE);
    }

    /** A VM that needs nothing but memory. */
    public static VmProfile plain(String name, long memoryMiB) {
        return new VmProfile(name, memoryMiB, List.of(), VmPolicy.UNSET, false, "", false, List.of());
    }

    public VmProfile startingAtBoot() {
        return tied(pinned, true, savedMemory);
    }

    /** Without the autostart or saved memory that tied it to its host. */
    public VmProfile untied() {
        return tied("", false, null);
    }

    public VmProfile warnedOf(List<String> more) {
        List<String> all = Stream.concat(warnings.stream(), more.stream()).toList();
        return more.isEmpty() ? this : noting(all, plannedStop, cameBackPaused);
    }

    /** Saved while its host shut down. Every release leaves a VM that starts at boot on its own host. */
    public VmProfile saved() {
        return tied("", true, SavedMemory.WITH_HOST);
    }

    public VmProfile savedByOwner() {
        return tied("", startsAtBoot, SavedMemory.BY_OWNER);
    }

    public VmProfile withCameBackPaused(boolean isPaused) {
        return noting(warnings, plannedStop, isPaused);
    }

    public boolean resumes() {
        return savedMemory != null;
    }

    private VmProfile tied(String why, boolean atBoot, @Nullable SavedMemory saved) {
        return new VmProfile(
                name,
                memoryMiB,
                needs,
                policy,
                bestEffort,
                why,
                atBoot,
                warnings,
                unknown,
                plannedStop,
                cameBackPaused,
                saved);
    }

    VmProfile noting(List<String> all, @Nullable PlannedStop plan, boolean isPaused) {
        return new VmProfile(
                name,
                memoryMiB,
                needs,
                policy,
                bestEffort,
                pinned,
                startsAtBoot,
                all,
                unknown,
                plan,
                isPaused,
                savedMemory);
    }

    /** Why it restarts on its own host only. Naming hosts in its policy lifts only {@code pinned}. */
    public Optional<String> tie(VmPolicy inForce) {
        if (resumes()) {
            return Optional.of(CatalogCodec.pinned(this));
        }
        if (startsAtBoot) {
            return Optional.of("autostart or libvirt-guests may start it there again, and hook.mode is not enforce");
        }
        return pinned.isEmpty() || !inForce.hostsOrDefault().isEmpty() ? Optional.empty() : Optional.of(pinned);
    }
}
