package io.quorumfence.coordinator.cloudstack.core;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.HashMap;
import java.util.Map;

/** Spaces out repetitions of a command: the pause doubles from one second up to a limit. */
final class Attempts {
    private static final long FIRST_PAUSE_NS = SECONDS.toNanos(1);
    private static final long KEPT_NS = HOURS.toNanos(1);

    private record Past(int count, long dueNs) {}

    private final Map<CloudCommand, Past> past = new HashMap<>();
    private final long longestPauseNs;

    Attempts(long longestPauseNs) {
        this.longestPauseNs = longestPauseNs;
    }

    int count(CloudCommand command) {
        Past last = past.get(command);
        return last == null ? 0 : last.count();
    }

    boolean isDue(CloudCommand command, long nowNs) {
        Past last = past.get(command);
        return last == null || nowNs >= last.dueNs();
    }

    void ended(CloudCommand command, long nowNs) {
        past.values().removeIf(old -> nowNs - old.dueNs() > KEPT_NS);
        int before = count(command);
        long pauseNs = Math.min(longestPauseNs, FIRST_PAUSE_NS << Math.min(before, 20));
        past.put(command, new Past(before + 1, nowNs + pauseNs));
    }
}
