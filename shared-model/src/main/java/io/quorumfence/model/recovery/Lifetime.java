package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Dates a VM's rows. A replica that has had the changes of {@code by} up to {@code stamp} has had this VM. If it has
 * the VM no longer, the VM was deleted, and no tombstone is needed to tell so.
 *
 * @param stamp 0 while its host has not read the cell record, without which its stamps may repeat older ones
 * @param after the rows of lifetimes up to this stamp are of an earlier VM with the same UUID
 * @param left the disks that the VM has stopped writing, the latest first. A backup of its definition may name them
 * @param leaves how often it has left disks
 */
public record Lifetime(VmId vm, HostId by, long stamp, long after, List<String> left, long leaves) {
    private static final int LEFT_MAX = 32;
    private static final Comparator<Lifetime> ORDER =
            Comparator.comparingLong(Lifetime::stamp).thenComparing(Lifetime::by);
    private static final Comparator<Lifetime> BY_DISKS =
            Comparator.comparingLong(Lifetime::leaves).thenComparing(lifetime -> lifetime.left.toString());

    public Lifetime {
        left = List.copyOf(left);
    }

    public Lifetime(VmId vm, HostId by, long stamp, long after) {
        this(vm, by, stamp, after, List.of(), 0);
    }

    public Lifetime leaving(List<String> disks) {
        List<String> all = Stream.concat(disks.stream(), left.stream())
                .distinct()
                .limit(LEFT_MAX)
                .toList();
        return all.equals(left) ? this : new Lifetime(vm, by, stamp, after, all, leaves + 1);
    }

    Lifetime merged(Lifetime other) {
        Lifetime later = ORDER.compare(this, other) >= 0 ? this : other;
        Lifetime moved = BY_DISKS.compare(this, other) >= 0 ? this : other;
        return new Lifetime(vm, later.by, later.stamp, Math.max(after, other.after), moved.left, moved.leaves);
    }

    boolean precedes(Lifetime other) {
        return isUpTo(other.after);
    }

    boolean isUpTo(long limit) {
        return stamp > 0 && stamp <= limit;
    }
}
