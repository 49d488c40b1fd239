package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Estimates whether a suspect's lease is over. It spares a host that may still come back; no proof depends on it. */
final class SuspectLeases {
    private final FencingContext s;
    /** By suspect: when a peer last said that it sees it. */
    private final Map<HostId, Long> seenByPeerNs = new HashMap<>();

    SuspectLeases(FencingContext s) {
        this.s = s;
    }

    void copyFrom(SuspectLeases from) {
        seenByPeerNs.putAll(from.seenByPeerNs);
    }

    void seenByPeer(HostId suspect, long nowNs) {
        seenByPeerNs.put(suspect, nowNs);
    }

    /** By the longest lease that any host was told, from the last sign that any of them saw. */
    boolean isOver(HostId host, Incarnation life, Collection<HeldPromise> promises, long nowNs) {
        long selfNs = Math.max(s.timing.selfNs(), spanOf(s.detector.terms(host, life)));
        long silentNs = Math.min(s.detector.storageAge(host, life, nowNs), s.detector.networkAge(host, nowNs));
        // A peer answers "seen" for a suspicion time after the last sign, and is asked once a beat.
        long peerSignNs = seenByPeerNs.getOrDefault(host, Timing.NEVER) - s.timing.suspectNs() + s.timing.beatNs();
        silentNs = Math.min(silentNs, nowNs - peerSignNs);
        for (HeldPromise promise : promises) {
            selfNs = Math.max(selfNs, spanOf(promise.terms()));
            silentNs = Math.min(silentNs, nowNs - promise.lastSeenNs());
        }
        return silentNs >= selfNs + selfNs / 1_000_000 * 2 * s.config.rhoPpm();
    }

    private static long spanOf(Optional<ShownTerms> shown) {
        return shown.map(known -> known.terms().selfNs()).orElse(0L);
    }
}
