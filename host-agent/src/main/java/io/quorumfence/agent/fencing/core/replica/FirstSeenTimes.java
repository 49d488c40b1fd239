package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * When this process first saw each fence claim and each incarnation in the cell record. The record holds no times, so
 * the storm window, a new host's silence and the waits after a proof count from these.
 */
final class FirstSeenTimes {
    /** When this process first saw a claim, for the storm window (rule 15). */
    final Map<FenceToken, Long> claimSeenNs = new HashMap<>();

    /** Each host's newest incarnation, and when this process first saw it in the record: nobody is silent before. */
    final Map<HostId, FirstSeen> bornNs = new HashMap<>();

    /** By host: the incarnation whose end the record shows, and when this process first saw that (rule 2). */
    final Map<HostId, FirstSeen> goneSeen = new HashMap<>();

    /** The same of {@link EndedIncarnations}. */
    final Map<HostId, FirstSeen> endedSeen = new HashMap<>();

    final AgedClaims aged = new AgedClaims();

    void note(CellRecord record, long nowNs, Out out) {
        for (Claim claim : record.claims()) {
            if (claimSeenNs.putIfAbsent(claim.token(), nowNs) == null) {
                out.event(new JournalEvent.ClaimSeen(
                        claim.token(),
                        claim.suspect(),
                        claim.incarnation(),
                        claim.stage().name()));
            }
        }
        claimSeenNs.keySet().removeIf(token -> record.claim(token).isEmpty());
        Set<HostId> ended = EndedIncarnations.of(record);
        for (HostEntry entry : record.hosts().values()) {
            firstSeen(bornNs, entry, nowNs);
            if (entry.gone()) {
                firstSeen(goneSeen, entry, nowNs);
            }
            if (ended.contains(entry.host())) {
                firstSeen(endedSeen, entry, nowNs);
            }
        }
        goneSeen.keySet().retainAll(record.gone());
        endedSeen
                .keySet()
                .removeIf(host -> !ended.contains(host) && !record.gone().contains(host));
    }

    Set<FenceToken> aged(List<Claim> claims, long windowNs, long nowNs) {
        return claims.stream()
                .filter(claim -> aged.has(claim) || nowNs - claimSeenNs.getOrDefault(claim.token(), nowNs) > windowNs)
                .map(Claim::token)
                .collect(Collectors.toSet());
    }

    /**
     * By incarnation: a later one that joined and went between two versions this host saw may have acknowledged
     * meanwhile.
     */
    private static void firstSeen(Map<HostId, FirstSeen> seen, HostEntry entry, long nowNs) {
        FirstSeen known = seen.get(entry.host());
        if (known == null || !known.incarnation().equals(entry.incarnation())) {
            seen.put(entry.host(), new FirstSeen(entry.incarnation(), nowNs));
        }
    }
}
