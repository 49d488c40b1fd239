package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** For each suspect: why the last attempt to fence it ended, and when the next may begin. */
final class AttemptLog {
    private final Map<HostId, Long> nextAttemptNs = new HashMap<>();
    private final Map<HostId, String> lastRefusal = new HashMap<>();
    /** Since when another host holds the lock without a claim. */
    private final Map<HostId, Long> lockRefusedNs = new HashMap<>();

    /** The incarnation whose claim this host has last left to its peers. */
    private final Map<HostId, Incarnation> left = new HashMap<>();

    void copyFrom(AttemptLog from) {
        left.putAll(from.left);
        nextAttemptNs.putAll(from.nextAttemptNs);
        lastRefusal.putAll(from.lastRefusal);
        lockRefusedNs.putAll(from.lockRefusedNs);
    }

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
        left.put(work.suspect, work.life);
    }

    boolean wasLeftToPeers(FenceWork work) {
        return work.life.equals(left.get(work.suspect));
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
