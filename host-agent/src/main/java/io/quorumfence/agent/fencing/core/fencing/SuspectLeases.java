package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.Terms;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Estimates whether a suspect's lease is over. It spares a host that may still come back; no proof depends on it. */
final class SuspectLeases {
    private final FencingContext s;
    /** By suspect: when a peer last said that it sees it. */
    private final Map<HostId, Long> seenByPeerNs = new HashMap<>();

    SuspectLeases(FencingContext s) {
        this.s = s;
    }

    void seenByPeer(HostId suspect, long nowNs) {
        seenByPeerNs.put(suspect, nowNs);
    }

    /** Whether a hold of the suspect, or of this host, still lasts. */
    boolean isOnHold(HostId host, Incarnation incarnation, long nowNs) {
        boolean onHold = s.detector
                .terms(host, incarnation)
                .filter(shown -> shown.terms().isOnHold() && !shown.terms().isAlone())
                .isPresent();
        return s.lease.isOnHold(nowNs) || (onHold && !isOver(host, incarnation, List.of(), nowNs));
    }

    /** Whether the suspect last published the lease of a lone host, which is meant to outlast its silence. */
    boolean isLong(HostId host, Incarnation incarnation) {
        return s.detector
                .terms(host, incarnation)
                .filter(shown -> shown.terms().isAlone())
                .isPresent();
    }

    /** By the longest lease that any host was told, from the last sign that any of them saw. */
    boolean isOver(HostId host, Incarnation incarnation, Collection<HeldPromise> promises, long nowNs) {
        return isOver(host, incarnation, promises, terms -> 0, nowNs);
    }

    /** Whether the time is over too that the suspect's action gives its guests after the lease. */
    boolean isShutdownOver(HostId host, Incarnation incarnation, Collection<HeldPromise> promises, long nowNs) {
        return isOver(host, incarnation, promises, Terms::shutdownNs, nowNs);
    }

    private boolean isOver(
            HostId host,
            Incarnation incarnation,
            Collection<HeldPromise> promises,
            ToLongFunction<Terms> afterLeaseNs,
            long nowNs) {
        Optional<ShownTerms> shown = s.detector.terms(host, incarnation);
        long silentNs = Math.min(s.detector.storageAge(host, incarnation, nowNs), s.detector.networkAge(host, nowNs));
        // A peer answers "seen" for a suspicion time after the last sign, and is asked once a beat.
        long peerSignNs = seenByPeerNs.getOrDefault(host, Timing.NEVER) - s.timing.suspectNs() + s.timing.beatNs();
        silentNs = Math.min(silentNs, nowNs - peerSignNs);
        for (HeldPromise promise : promises) {
            shown = ShownTerms.of(shown, promise.terms());
            silentNs = Math.min(silentNs, nowNs - promise.lastSeenNs());
        }
        silentNs -= shown.map(known -> afterLeaseNs.applyAsLong(known.terms())).orElse(0L);
        long selfNs = Math.max(s.timing.selfNs(), spanOf(shown));
        return silentNs >= selfNs + selfNs / 1_000_000 * 2 * s.config.rhoPpm();
    }

    private static long spanOf(Optional<ShownTerms> shown) {
        return shown.map(known -> known.terms().selfNs()).orElse(0L);
    }
}
