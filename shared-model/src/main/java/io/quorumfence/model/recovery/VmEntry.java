package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * The latest run of one VM. Entries only say what to try: the gate alone decides whether a VM may start.
 *
 * @param run rises whenever a host sees the VM start or arrive
 * @param edit rises with each change within the run
 * @param crashes crashes since the VM last ran for a long time
 * @param failures failed starts and migrations since the run began, the latest last
 */
public record VmEntry(
        VmId vm,
        long run,
        long edit,
        Location at,
        State state,
        VmProfile profile,
        int crashes,
        List<VmFailure> failures) {
    /**
     * No clock takes part. A host that returns with an old catalog can only edit an old run, so it cannot revive a VM
     * that has since been restarted and shut down.
     */
    static final Comparator<VmEntry> ORDER = Comparator.comparingLong(VmEntry::run)
            .thenComparing(entry -> entry.at.host())
            .thenComparing(VmEntry::state)
            .thenComparingLong(VmEntry::edit);

    private static final int REASON_MAX = 1_000;

    public VmEntry {
        Objects.requireNonNull(vm, "vm");
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(profile, "profile");
        failures = List.copyOf(failures);
    }

    /** Identifies a run: libvirt gives a domain a new id at each start. */
    public record Location(HostId host, UUID bootId, long domainId) {}

    /** Within one run, a later constant replaces an earlier one. */
    public enum State {
        RUNNING,
        /** It ended, and libvirt does not say why. */
        VANISHED,
        /** It ended with its host, or was fenced. */
        LOST,
        CRASHED,
        /** Its owner shut it down, destroyed, saved or migrated it. */
        STOPPED
    }

    public static VmEntry first(VmId vm, Location at, VmProfile profile) {
        return new VmEntry(vm, 1, 0, at, State.RUNNING, profile, 0, List.of());
    }

    public VmEntry started(Location now, VmProfile described) {
        return new VmEntry(vm, run + 1, 0, now, State.RUNNING, described, crashes, List.of());
    }

    public VmEntry redefined(VmProfile described) {
        return new VmEntry(vm, run, edit + 1, at, state, described, crashes, failures);
    }

    public VmEntry ended(State how) {
        int count = how == State.STOPPED ? 0 : crashes + (how == State.CRASHED ? 1 : 0);
        return new VmEntry(vm, run, edit + 1, at, how, profile, count, List.of());
    }

    public VmEntry failed(HostId destination, VmFailure.Kind kind, String reason) {
        List<VmFailure> next = new ArrayList<>(failures);
        next.removeIf(failure -> failure.host().equals(destination) && failure.kind() == kind);
        String line = reason.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        next.add(new VmFailure(
                destination,
                kind,
                failuresOn(destination, kind) + 1,
                line.substring(0, Math.min(line.length(), REASON_MAX))));
        return new VmEntry(vm, run, edit + 1, at, state, profile, crashes, next);
    }

    /** Without crashes and failures, so that a held VM is tried again. */
    public VmEntry cleared() {
        return new VmEntry(vm, run, edit + 1, at, state == State.VANISHED ? State.LOST : state, profile, 0, List.of());
    }

    public int failuresOn(HostId destination, VmFailure.Kind kind) {
        return failures.stream()
                .filter(failure -> failure.host().equals(destination) && failure.kind() == kind)
                .mapToInt(VmFailure::count)
                .sum();
    }

    public Optional<VmFailure> lastFailure() {
        return failures.isEmpty() ? Optional.empty() : Optional.of(failures.get(failures.size() - 1));
    }
}
