package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Comparator;

/**
 * Dates a VM's rows. A replica that has had the changes of {@code by} up to {@code stamp} has had this VM. If it has
 * the VM no longer, the VM was deleted, and no tombstone is needed to tell so.
 *
 * @param stamp 0 while its host has not read the cell record, without which its stamps may repeat older ones
 * @param after the rows of lives up to this stamp are of an earlier VM with the same UUID
 */
public record Life(VmId vm, HostId by, long stamp, long after) {
    private static final Comparator<Life> ORDER =
            Comparator.comparingLong(Life::stamp).thenComparing(Life::by);

    Life merged(Life other) {
        Life later = ORDER.compare(this, other) >= 0 ? this : other;
        return new Life(vm, later.by, later.stamp, Math.max(after, other.after));
    }

    boolean precedes(Life other) {
        return isUpTo(other.after);
    }

    boolean isUpTo(long limit) {
        return stamp > 0 && stamp <= limit;
    }
}
