package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.List;

/**
 * The catalog changes of one host that some other host has not confirmed. The host writes a <i>mark</i> for each, the
 * VM and its entry's version, into its beats, so that the survivors of its failure can tell which of their entries are
 * behind. No fencing decision reads them.
 *
 * @param newest the newest change first
 * @param omitted the stamp of the newest unconfirmed change that is not listed; 0 if all are listed. Below 0, only
 *     {@link #rerunUpTo reruns} are left out, and a release that does not know them takes it for 0
 * @param settled every member has had this host's changes up to this stamp. One that lacks them has lost a part of its
 *     catalog. 0 from an older agent
 */
public record BeatMarks(List<Mark> newest, long omitted, long settled) {
    public static final BeatMarks NONE = new BeatMarks(List.of(), 0);

    public BeatMarks(List<Mark> newest, long omitted) {
        this(newest, omitted, 0);
    }

    public BeatMarks {
        newest = List.copyOf(newest);
    }

    /** The version that a change gave to a VM's entry. */
    public record Mark(VmId vm, long run, long edit) {
        public long stamp() {
            return Math.max(run, edit);
        }
    }

    /** The stamp of the newest {@link Catalog.Change#reruns rerun} that is left out, unless a change is too. */
    public long rerunUpTo() {
        return Math.max(0, -omitted);
    }

    /** These marks with at most so many listed. */
    public BeatMarks limitedTo(int count) {
        if (newest.size() <= count) {
            return this;
        }
        return new BeatMarks(
                newest.subList(0, count),
                Math.max(Math.abs(omitted), newest.get(count).stamp()),
                settled);
    }
}
