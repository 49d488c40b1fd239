package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Delays the next attempt to fence each suspect, and keeps why the last one ended for the operators' status. */
final class AttemptLog {
    private final Map<HostId, Long> nextAttemptNs = new HashMap<>();
    private final Map<HostId, String> lastRefusal = new HashMap<>();
    /** Since when another host holds the lock without a claim. */
    private final Map<HostId, Long> lockRefusedNs = new HashMap<>();

    /** The incarnation whose claim this host has last left to its peers. */
    private final Map<HostId, Incarnation> left = new HashMap<>();

    void postpone(HostId suspect, long untilNs) {
        nextAttemptNs.put(suspect, untilNs);
    }

    boolean isPostponed(HostId suspect, long nowNs) {
        return nowNs < nextAttemptNs.getOrDefault(suspect, Timing.NEVER);
    }

    boolean wasEverPostponed(HostId suspect) {
        return nextAttemptNs.containsKey(suspect);
    }

    void leftToPeers(FenceWork work) {
        left.put(work.suspect, work.incarnation);
    }

    boolean wasLeftToPeers(FenceWork work) {
        return work.incarnation.equals(left.get(work.suspect));
    }

    void refused(HostId suspect, String why) {
        lastRefusal.put(suspect, why);
    }

    void forgetRefusal(HostId suspect) {
        lastRefusal.remove(suspect);
    }

    boolean wasRefusedWith(HostId suspect, String code) {
        return lastRefusal.getOrDefault(suspect, "").startsWith(code);
    }

    Map<HostId, String> refusals() {
        return Collections.unmodifiableMap(lastRefusal);
    }

    /** Notes that another host holds the lock, and returns since when it has in this suspicion. */
    long lockRefused(HostId suspect, long suspectedNs, long nowNs) {
        return lockRefusedNs.merge(suspect, nowNs, (first, now) -> first < suspectedNs ? now : first);
    }

    void forgetLockHolder(HostId suspect) {
        lockRefusedNs.remove(suspect);
    }
}
