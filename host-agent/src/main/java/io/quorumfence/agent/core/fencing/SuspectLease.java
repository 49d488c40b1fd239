package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import java.util.Collection;
import java.util.Optional;

/** Estimates whether a suspect's lease is over. It spares a host that may still come back; no proof depends on it. */
final class SuspectLease {
    private SuspectLease() {}

    /**
     * Whether the claimer may stop the suspect's renewals and fence it. While the lease may run, only a fence device
     * that says off, an operator or the setting for early fencing allows that.
     */
    static boolean mayFence(FencingState s, FenceWork work, long nowNs) {
        return (!s.config.ladder().waitsForLease() && StormLimit.mayHurt(s, work, nowNs))
                || PowerRung.saysOff(s, work)
                || OperatorWord.of(s, work).isPresent()
                || isOver(s, work, nowNs);
    }

    static boolean isOver(FencingState s, FenceWork work, long nowNs) {
        return isOver(s, work.suspect, work.life, work.promises.values(), nowNs);
    }

    /** By the longest lease that any host was told, from the last sign that any of them saw. */
    static boolean isOver(FencingState s, HostId host, Incarnation life, Collection<HeldPromise> promises, long nowNs) {
        long selfNs = Math.max(s.timing.selfNs(), spanOf(s.detector.terms(host, life)));
        long silentNs = Math.min(s.detector.storageAge(host, life, nowNs), s.detector.networkAge(host, nowNs));
        // A peer answers "seen" for a suspicion time after the last sign, and is asked once a beat.
        long peerSignNs = s.seenByPeerNs.getOrDefault(host, Timing.NEVER) - s.timing.suspectNs() + s.timing.beatNs();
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
