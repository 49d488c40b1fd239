package io.quorumfence.agent.core.lease;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** When the lease was last renewed on each plane; the later renewal counts. */
final class Renewals {
    /** One round of acknowledgement requests. */
    static final class Round {
        final long sentNs;
        final long termsVersion;
        final Set<HostId> acked = new HashSet<>();

        Round(long sentNs, long termsVersion) {
            this.sentNs = sentNs;
            this.termsVersion = termsVersion;
        }

        Round copy() {
            Round twin = new Round(sentNs, termsVersion);
            twin.acked.addAll(acked);
            return twin;
        }
    }

    static final int ROUNDS_KEPT = 32;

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
    final Map<Long, Round> rounds = new LinkedHashMap<>();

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
        rounds.forEach((sequence, round) -> twin.rounds.put(sequence, round.copy()));
        return twin;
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
        for (Round round : rounds.values()) {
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
