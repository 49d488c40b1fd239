package io.quorumfence.agent.fencing.core.network;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.PlaneId;
import java.util.HashMap;
import java.util.Map;

/** When a peer was last heard on each network, for suspicions and alerts. Caches the newest, which every step reads. */
final class PlaneTimes {
    private final Map<PlaneId, long[]> byPlane = new HashMap<>();
    private long newest = Timing.NEVER;

    /** Times never go back: {@code nowNs} is the newest of all networks. */
    void note(PlaneId plane, long nowNs) {
        byPlane.computeIfAbsent(plane, first -> new long[1])[0] = nowNs;
        newest = Math.max(newest, nowNs);
    }

    void clear() {
        byPlane.clear();
        newest = Timing.NEVER;
    }

    /** On one network, {@link Timing#NEVER} if never. */
    long on(PlaneId plane) {
        long[] at = byPlane.get(plane);
        return at == null ? Timing.NEVER : at[0];
    }

    /** On any network, {@link Timing#NEVER} if never. */
    long newest() {
        return newest;
    }
}
