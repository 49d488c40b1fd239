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
 * @param after the rows of lives up to this stamp are of an earlier VM with the same UUID
 * @param left the disks that the VM has stopped writing, the latest first. A backup of its definition may name them
 * @param leaves how often it has left disks
 */
public record Life(VmId vm, HostId by, long stamp, long after, List<String> left, long leaves) {
    private static final int LEFT_MAX = 32;
    private static final Comparator<Life> ORDER =
            Comparator.comparingLong(Life::stamp).thenComparing(Life::by);
    private static final Comparator<Life> BY_DISKS =
            Comparator.comparingLong(Life::leaves).thenComparing(life -> life.left.toString());

    public Life {
        left = List.copyOf(left);
    }

    public Life(VmId vm, HostId by, long stamp, long after) {
        this(vm, by, stamp, after, List.of(), 0);
    }

    public Life leaving(List<String> disks) {
        List<String> all = Stream.concat(disks.stream(), left.stream())
                .distinct()
                .limit(LEFT_MAX)
                .toList();
        return all.equals(left) ? this : new Life(vm, by, stamp, after, all, leaves + 1);
    }

    Life merged(Life other) {
        Life later = ORDER.compare(this, other) >= 0 ? this : other;
        Life moved = BY_DISKS.compare(this, other) >= 0 ? this : other;
        return new Life(vm, later.by, later.stamp, Math.max(after, other.after), moved.left, moved.leaves);
    }

    boolean precedes(Life other) {
        return isUpTo(other.after);
    }

    boolean isUpTo(long limit) {
        return stamp > 0 && stamp <= limit;
    }
}
