package io.quorumfence.coordinator.cell;

import java.util.ArrayDeque;
import java.util.Collections;

/**
 * Estimates how long an agent works on a status, so that faster polling leaves it time for other work. A poll also
 * waits in the coordinator's own loop, so the estimate is the shortest of the recent polls. Belongs to one event loop.
 */
final class PollTimes {
    static final int KEPT = 16;

    private final ArrayDeque<Long> recentMs = new ArrayDeque<>();

    void add(long tookMs) {
        if (recentMs.size() == KEPT) {
            recentMs.remove();
        }
        recentMs.add(tookMs);
    }

    /** 0 before the first poll. */
    long workMs() {
        return recentMs.isEmpty() ? 0 : Collections.min(recentMs);
    }
}
