package io.quorumfence.model;

/**
 * What a beat tells peers for the proofs by time and by Ceph's blocklist, beside its terms. Released agents reject a
 * beat with unknown bytes, so the notes are encoded in the part of T_act below a millisecond. An older agent takes them
 * for a slightly longer T_act, and its own beats have none.
 *
 * @param timed the beat's sequence is not below its host's clock at the time when the beat began (rule 2)
 * @param guard a digest of the Ceph cluster and the addresses that the host's blocklist guard uses; 0 unless the host
 *     checks the disks of every start (rule 28)
 * @param cephOnly a blocklist entry would stop every write of the VMs that the beat lists
 */
public record BeatNotes(boolean timed, int guard, boolean cephOnly) {
    public static final int GUARD_MAX = (1 << 17) - 1;
    public static final BeatNotes NONE = new BeatNotes(false, 0, false);
    private static final long MILLI = 1_000_000;

    public BeatNotes {
        if (guard < 0 || guard > GUARD_MAX) {
            throw new IllegalArgumentException("the guard's digest " + guard + " does not fit into a beat");
        }
    }

    public static BeatNotes of(Beat beat) {
        long bits = beat.terms().actNs() % MILLI;
        return bits % 2 == 0 || bits >> 2 > GUARD_MAX ? NONE : new BeatNotes(true, (int) (bits >> 2), (bits & 2) != 0);
    }

    /** T_act only grows. Notes that are not timed cannot be told from none, and are left out. */
    public Terms addTo(Terms terms) {
        long wholeNs = (terms.actNs() + MILLI - 1) / MILLI * MILLI;
        return new Terms(
                terms.action(),
                terms.selfNs(),
                timed ? wholeNs + ((long) guard << 2 | (cephOnly ? 2 : 0) | 1) : wholeNs,
                terms.watchdogNs(),
                terms.watchdog(),
                terms.armed(),
                terms.suspectNs(),
                terms.marginNs());
    }
}
