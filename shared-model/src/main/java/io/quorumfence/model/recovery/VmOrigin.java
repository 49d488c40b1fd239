package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The hosts that recovery has moved a VM away from. It is apart from the VM's entry, so that an older agent cannot drop
 * it and a survivor that has missed it holds no VM. It applies only while the VM is where recovery has put it.
 *
 * @param from the run that recovery last moved, or is moving
 * @param to the destination of that move
 * @param homes the earliest first
 */
public record VmOrigin(
        VmId vm, long revision, VmEntry.Location from, HostId to, List<Home> homes, UnknownFields unknown) {
    static final Comparator<VmOrigin> ORDER =
            Comparator.comparingLong(VmOrigin::revision).thenComparing(origin -> origin.homes.isEmpty());

    /** Of concurrent changes, a move outranks a new cause, and an owner's choice outranks both. */
    private static final int MOVE_STEP = 16;

    private static final int OWNER_STEP = 256;

    /** A host that the VM may return to. */
    public record Home(HostId host, Cause cause) {}

    /** Why the VM left a host, or what an operator has decided since. */
    public enum Cause {
        FAILURE,
        MAINTENANCE,
        /** An operator wants the VM there. */
        REQUESTED,
        /** The maintenance has ended without a return, or the VM has crashed there. */
        DECLINED
    }

    public VmOrigin {
        homes = List.copyOf(homes);
    }

    public VmOrigin(VmId vm, long revision, VmEntry.Location from, HostId to, List<Home> homes) {
        this(vm, revision, from, to, homes, UnknownFields.NONE);
    }

    /** Of a VM that recovery has never moved. */
    static VmOrigin none(VmEntry entry) {
        return new VmOrigin(entry.vm(), 0, entry.at(), entry.at().host(), List.of());
    }

    /** Whether a VM that runs there has not been moved by anybody else. */
    public boolean explains(VmEntry.Location at) {
        return at.equals(from) || at.host().equals(to);
    }

    /** The hosts that the VM is away from. Once it is back on one, that host and the later ones drop out. */
    public List<Home> awayFrom(VmEntry entry) {
        return explains(entry.at())
                ? homes.stream()
                        .takeWhile(home -> !home.host().equals(entry.at().host()))
                        .toList()
                : List.of();
    }

    /** Whether the VM's host has said that this run leaves it for maintenance. */
    public boolean leavesForMaintenance(VmEntry entry) {
        return from.equals(entry.at()) && homes.contains(new Home(from.host(), Cause.MAINTENANCE));
    }

    /**
     * Whether the only home is one that an owner or a balance has {@link #assigned}, so that the VM may never have run
     * there. In every other origin, the last home is the host of {@link #from}.
     */
    public boolean hasAssignedHome() {
        return homes.size() == 1 && !homes.get(0).host().equals(from.host());
    }

    /**
     * After recovery has begun to move this run. An assignment lasts while its own migration is tried, and ends when
     * recovery takes the VM elsewhere or its host goes into maintenance.
     *
     * @param newestRun the stamp of the VM's newest run, which orders the changes of hosts that missed each other's
     */
    public VmOrigin moved(VmEntry entry, HostId destination, Cause cause, long newestRun) {
        List<Home> next = new ArrayList<>(awayFrom(entry));
        Home left = new Home(entry.at().host(), cause);
        boolean stays = destination.equals(left.host()) && cause != Cause.MAINTENANCE;
        if (next.isEmpty() || !hasAssignedHome()) {
            next.add(left);
        } else if (!stays && !destination.equals(next.get(0).host())) {
            next = List.of(left);
        }
        return new VmOrigin(vm, Math.max(revision, newestRun) + MOVE_STEP, entry.at(), destination, next);
    }

    /** After the owner has chosen the VM's host, which may be the one that runs it. */
    public VmOrigin assigned(VmEntry entry, HostId host) {
        return new VmOrigin(
                vm,
                Math.max(revision, entry.run()) + OWNER_STEP,
                entry.at(),
                entry.at().host(),
                List.of(new Home(host, Cause.REQUESTED)));
    }

    public VmOrigin withCause(HostId host, Cause cause) {
        return new VmOrigin(
                vm,
                revision + 1,
                from,
                to,
                homes.stream()
                        .map(home -> home.host().equals(host) ? new Home(host, cause) : home)
                        .toList(),
                unknown);
    }

    /** Keeps the revision, so that it cannot undo a later move which this host has not heard of yet. */
    public VmOrigin ended() {
        return new VmOrigin(vm, revision, from, to, List.of(), unknown);
    }
}
