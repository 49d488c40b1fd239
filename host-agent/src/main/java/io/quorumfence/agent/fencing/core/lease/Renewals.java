package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** When the storages, the peers and the fence devices last renewed the lease, which runs from the latest of these. */
final class Renewals {
    /** One round of acknowledgement requests. */
    record Round(long sequence, long sentNs, long termsVersion, Set<HostId> acked) {
        Round ackedBy(HostId peer) {
            Set<HostId> more = new HashSet<>(acked);
            more.add(peer);
            return new Round(sequence, sentNs, termsVersion, more);
        }
    }

    private static final int ROUNDS_KEPT = 32;

    long storageNs = Timing.NEVER;
    long networkNs = Timing.NEVER;
    /** When every other member last either acknowledged this host or was off. */
    long devicesNs = Timing.NEVER;
    /** Start of the lease when nothing has renewed yet: the join, or what the last process left. */
    long floorNs = Timing.NEVER;

    /** The first renewal of this process and incarnation. */
    long firstNs = Timing.NEVER;

    long networkTermsVersion;
    long nextRoundNs = Timing.NEVER;
    /** What the keeper was last told. */
    long toldEndNs = Timing.NEVER;

    long toldExpiryNs = Timing.NEVER;
    /** The oldest first. */
    final List<Round> rounds = new ArrayList<>();

    void sent(Round round) {
        rounds.add(round);
        if (rounds.size() > ROUNDS_KEPT) {
            rounds.remove(0);
        }
    }

    /** Notes the answer, and returns its round if that is still kept. */
    Optional<Round> acked(long sequence, HostId peer) {
        for (int i = rounds.size() - 1; i >= 0; i--) {
            if (rounds.get(i).sequence == sequence) {
                rounds.set(i, rounds.get(i).ackedBy(peer));
                return Optional.of(rounds.get(i));
            }
        }
        return Optional.empty();
    }

    void renewedByStorage(long startNs) {
        storageNs = Math.max(storageNs, startNs);
        firstNs = firstNs == Timing.NEVER ? startNs : firstNs;
    }

    void renewedByNetwork(long sentNs) {
        networkNs = Math.max(networkNs, sentNs);
        firstNs = firstNs == Timing.NEVER ? sentNs : firstNs;
    }

    /** When the newest round that is kept went out, {@link Timing#NEVER} if there is none. */
    long lastRoundNs() {
        long last = Timing.NEVER;
        for (Round round : rounds) {
            last = Math.max(last, round.sentNs);
        }
        return last;
    }

    long lastRenewalNs() {
        return Math.max(Math.max(floorNs, devicesNs), Math.max(storageNs, networkNs));
    }

    void restart(long nowNs) {
        storageNs = Timing.NEVER;
        networkNs = Timing.NEVER;
        devicesNs = Timing.NEVER;
        firstNs = Timing.NEVER;
        networkTermsVersion = 0;
        floorNs = nowNs;
        rounds.clear();
    }
}
