package io.quorumfence.coordinator.cli;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Spaces out the progress lines of a command that waits: a short wait prints none, and an hour stays readable. */
final class ProgressPace {
    private static final long FIRST_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    private long pauseNs = FIRST_NS;
    private long dueNs = System.nanoTime() + FIRST_NS;

    /** The lines if it is time to show them, or else none. */
    List<String> due(List<String> lines) {
        long nowNs = System.nanoTime();
        if (lines.isEmpty() || nowNs < dueNs) {
            return List.of();
        }
        pauseNs = Math.min(2 * pauseNs, PAUSE_MAX_NS);
        dueNs = nowNs + pauseNs;
        return lines;
    }

    /** Prints to standard error, so that standard output has only the command's result. */
    void show(Qf qf, List<String> lines) {
        if (!qf.wantsJson()) {
            due(lines).forEach(line -> qf.err().println(Text.printable(line)));
            qf.err().flush();
        }
    }
}
