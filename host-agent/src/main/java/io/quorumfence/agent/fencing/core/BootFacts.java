package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * What a new agent process finds on this host, so that it keeps the lease and the promises of the one before it.
 *
 * @param bootAgeNs time since the kernel booted, at {@code processStartNs}
 * @param stored the incarnation found on tmpfs with this boot id
 * @param storedJoined whether that incarnation had joined
 * @param latchedCounter the highest incarnation whose lease the keeper or an agent ended for good, 0 if none
 * @param leaseEndNs end of the stored incarnation's lease as the last process left it, {@link Timing#NEVER} if unknown
 * @param endPromised whether anybody may count on an end of the stored incarnation: its keeper held a finite expiry
 * @param promisesIntact the promises file was read in full (an absent file of a fresh boot is intact and empty)
 * @param record the newest record an earlier process of this boot applied; empty when there is none or it is damaged
 * @param clearedCounter the ended incarnation of this boot that was found to have no VM or start left, 0 if none
 * @param memory what the self-fence keeps on the local disk; empty when there is none
 * @param memoryIntact false when there may be one that cannot be read
 */
public record BootFacts(
        UUID bootId,
        long processStartNs,
        long bootAgeNs,
        Optional<Incarnation> stored,
        boolean storedJoined,
        long latchedCounter,
        long leaseEndNs,
        boolean endPromised,
        List<Promise> promises,
        boolean promisesIntact,
        Set<VmId> barriers,
        Optional<CellRecord> record,
        long clearedCounter,
        Optional<SelfFenceMemory> memory,
        boolean memoryIntact)
        implements StartupFacts {
    public static final long UNKNOWN_NS = Timing.NEVER;

    public BootFacts {
        promises = List.copyOf(promises);
        barriers = Set.copyOf(barriers);
    }
}
