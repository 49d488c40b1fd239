package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest run of one VM. Entries only say what to try: the gate alone decides whether a VM may start.
 *
 * @param run a stamp from when a host saw the VM start or arrive. Stamps rise with the cell record's version
 * @param edit rises with each change within the run, to a new stamp if the change bears on what is started
 * @param crashes crashes since the VM last ran for a long time
 * @param failures failed starts and migrations since the run began, the latest last
 * @param machine null in an entry that was stored before 0.3
 * @param unknown they last until the VM starts or migrates
 */
public record VmEntry(
        VmId vm,
        long run,
        long edit,
        Location at,
        State state,
        VmProfile profile,
        int crashes,
        List<VmFailure> failures,
        @Nullable Machine machine,
        UnknownFields unknown) {
    /**
     * No clock takes part. A host that returns with an old catalog can only edit an old run, so it cannot revive a VM
     * that has since been restarted and shut down.
     */
    static final Comparator<VmEntry> ORDER = Comparator.comparingLong(VmEntry::run)
            .thenComparing(entry -> entry.at.host())
            .thenComparing(VmEntry::state)
            .thenComparingLong(VmEntry::edit)
            .thenComparing(entry -> entry.machine != null);

    private static final long UNKNOWN_DOMAIN = -1;
    private static final int REASON_MAX = 1_000;

    public VmEntry {
        Objects.requireNonNull(vm, "vm");
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(profile, "profile");
        failures = List.copyOf(failures);
    }

    public VmEntry(
            VmId vm,
            long run,
            long edit,
            Location at,
            State state,
            VmProfile profile,
            int crashes,
            List<VmFailure> failures) {
        this(vm, run, edit, at, state, profile, crashes, failures, null);
    }

    public VmEntry(
            VmId vm,
            long run,
            long edit,
            Location at,
            State state,
            VmProfile profile,
            int crashes,
            List<VmFailure> failures,
            @Nullable Machine machine) {
        this(vm, run, edit, at, state, profile, crashes, failures, machine, UnknownFields.NONE);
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

    /** What the source of a migration knows of the next run. The destination's own entry replaces it. */
    public VmEntry handedOver(HostId destination, UUID bootId) {
        return new VmEntry(
                vm,
                run + 1,
                edit,
                new Location(destination, bootId, UNKNOWN_DOMAIN),
                State.RUNNING,
                profile,
                crashes,
                List.of(),
                machine);
    }

    /** Whether the VM has migrated, and its destination has not described it yet. */
    public boolean awaitsDestination() {
        return at.domainId() == UNKNOWN_DOMAIN;
    }

    /** Empty if the entry has no machine. */
    public Stream<Part> parts() {
        return machine == null ? Stream.empty() : machine.parts().stream();
    }

    public VmEntry redefined(VmProfile described) {
        return new VmEntry(vm, run, edit + 1, at, state, described, crashes, failures, machine, unknown);
    }

    public VmEntry described(VmProfile described, @Nullable Machine madeOf) {
        return new VmEntry(vm, run, edit + 1, at, state, described, crashes, failures, madeOf, unknown);
    }

    public VmEntry numbered(long newRun, long newEdit) {
        return new VmEntry(vm, newRun, newEdit, at, state, profile, crashes, failures, machine, unknown);
    }

    public VmEntry withFailures(List<VmFailure> others) {
        return new VmEntry(vm, run, edit, at, state, profile, crashes, others, machine, unknown);
    }

    /** When it last changed. */
    public long stamp() {
        return Math.max(run, edit);
    }

    /** Whether it has no stored definition, and so ceases to exist when it stops. */
    public boolean isTransient() {
        return machine != null && machine.stored().isEmpty();
    }

    /** The host whose stored definition of the VM counts. */
    public HostId home() {
        return machine == null ? at.host() : machine.home();
    }

    /** Why it restarts only at its {@link #home}. Naming hosts in its policy says that they have its local parts. */
    public Optional<String> tie(VmPolicy inForce) {
        if (machine == null || profile.startsAtBoot()) {
            return profile.tie(inForce);
        }
        return inForce.hostsOrDefault().isEmpty() ? machine.tie() : Optional.empty();
    }

    public VmEntry ended(State how) {
        int count = how == State.STOPPED ? 0 : crashes + (how == State.CRASHED ? 1 : 0);
        return new VmEntry(vm, run, edit + 1, at, how, profile, count, List.of(), machine, unknown);
    }

    /** A reset of its guest counts as a crash, and the run goes on. */
    public VmEntry reset() {
        return new VmEntry(vm, run, edit + 1, at, state, profile, crashes + 1, failures, machine, unknown);
    }

    public VmEntry failed(HostId destination, VmFailure.Kind kind, String reason) {
        return failed(destination, kind, reason, 1);
    }

    /** Records a migration that was aborted, as {@link VmFailure.Abort} describes. */
    public VmEntry aborted(HostId destination, VmFailure.Abort by, String why) {
        return failed(destination, VmFailure.Kind.MIGRATION, by.reason(why), VmFailure.Abort.TRIES);
    }

    private VmEntry failed(HostId destination, VmFailure.Kind kind, String reason, int tries) {
        List<VmFailure> next = new ArrayList<>(failures);
        next.removeIf(failure -> failure.host().equals(destination) && failure.kind() == kind);
        String line = reason.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        next.add(new VmFailure(
                destination,
                kind,
                failuresOn(destination, kind) + tries,
                line.substring(0, Math.min(line.length(), REASON_MAX))));
        return new VmEntry(vm, run, edit + 1, at, state, profile, crashes, next, machine, unknown);
    }

    /** Without crashes and failures, so that a held VM is tried again. */
    public VmEntry cleared() {
        State next = state == State.VANISHED ? State.LOST : state;
        return new VmEntry(vm, run, edit + 1, at, next, profile, 0, List.of(), machine, unknown);
    }

    public int failuresOn(HostId destination, VmFailure.Kind kind) {
        int count = 0;
        for (VmFailure failure : failures) {
            if (failure.host().equals(destination) && failure.kind() == kind) {
                count += failure.count();
            }
        }
        return count;
    }

    public Optional<VmFailure> lastFailure() {
        return failures.isEmpty() ? Optional.empty() : Optional.of(failures.get(failures.size() - 1));
    }
}
