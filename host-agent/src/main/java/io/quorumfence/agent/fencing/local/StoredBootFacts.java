package io.quorumfence.agent.fencing.local;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * What this host knows of itself when an agent starts: all that earlier agents of the same kernel boot kept on tmpfs.
 * What cannot be read is unknown and says so; it is never taken for nothing.
 *
 * @param life the incarnation an earlier agent of this boot lived; empty if there was none or it cannot be read: the
 *     host then joins as a new one
 * @param promises in force when they were written
 * @param promisesIntact false when promises may have been made that are not in the list: acknowledge nobody before the
 *     cell record has been read
 * @param barriers VMs that must not start here without a permit
 * @param barriersIntact false when there may be more: no protected VM may start
 * @param fenceBarrier token of the barrier that a sibling's fence put up, if there is one; 0 if it cannot be read
 * @param latchedCounter the highest incarnation whose lease the keeper or an agent ended for good; 0 if none
 * @param clearedCounter the ended incarnation that was found to have no VM or start left; 0 if none or unreadable
 * @param leaseEndNs end of the lease of {@code life} (CLOCK_MONOTONIC_RAW), if it is known
 * @param endPromised the keeper held a finite expiry for {@code life}, or what it held is unknown
 * @param notes one line each for the log: what was odd
 */
public record StoredBootFacts(
        UUID bootId,
        Optional<StoredIncarnation> life,
        List<Promise> promises,
        boolean promisesIntact,
        Set<VmId> barriers,
        boolean barriersIntact,
        OptionalLong fenceBarrier,
        long latchedCounter,
        long clearedCounter,
        OptionalLong leaseEndNs,
        boolean endPromised,
        List<String> notes) {

    /**
     * An incarnation of this boot.
     *
     * @param joined whether its JOIN had been decided
     */
    public record StoredIncarnation(Incarnation incarnation, boolean joined) {}

    public StoredBootFacts {
        promises = List.copyOf(promises);
        barriers = Set.copyOf(barriers);
        notes = List.copyOf(notes);
    }
}
