package io.quorumfence.agent.core.lease;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** When the lease was last renewed on each plane; the later renewal counts. */
final class Renewals {
    /** One round of acknowledgement requests. It is immutable, because every step copies all rounds. */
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

    /** The first renewal of this process and life. */
    long firstNs = Timing.NEVER;

    long networkTermsVersion;
    long nextRoundNs = Timing.NEVER;
    /** What the keeper was last told. */
    long toldEndNs = Timing.NEVER;

    long toldExpiryNs = Timing.NEVER;
    /** The oldest first. */
    final List<Round> rounds = new ArrayList<>();

    Renewals copy() {
        Renewals twin = new Renewals();
        twin.storageNs = storageNs;
        twin.networkNs = networkNs;
        twin.devicesNs = devicesNs;
        twin.floorNs = floorNs;
        twin.firstNs = firstNs;
        twin.networkTermsVersion = networkTermsVersion;
        twin.nextRoundNs = nextRoundNs;
        twin.toldEndNs = toldEndNs;
        twin.toldExpiryNs = toldExpiryNs;
        twin.rounds.addAll(rounds);
        return twin;
    }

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
