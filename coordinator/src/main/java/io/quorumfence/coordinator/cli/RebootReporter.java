package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.Requests;
import java.util.concurrent.TimeUnit;

/**
 * Tells a coordinator how a rolling reboot stands. A lost report stops nothing, because the coordinators take a long
 * silence for a halt. Blocks; any thread.
 */
final class RebootReporter {
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(2);
    private static final int TEXT_MAX = 197;

    /** Throws {@link CliFault} if no coordinator answers. */
    interface Sink {
        void post(String host, Requests.RebootReport report);
    }

    private final Sink sink;
    private String step = "";
    private String stepHost = "";
    private String told = "";
    private long toldNs;
    private boolean isOver;

    RebootReporter(Sink sink) {
        this.sink = sink;
    }

    /**
     * Call it at each look.
     *
     * @param text empty if there is no news. A change of its figures alone is none either
     */
    synchronized void running(String host, String text, long nowNs) {
        step = !text.isEmpty() ? text : host.equals(stepHost) ? step : "beginning";
        stepHost = host;
        String gist = host + ":" + step.replaceAll("[\\d.]+", "");
        if (!isOver
                && (!gist.equals(told) || nowNs - toldNs >= REPEAT_NS)
                && post(host, RebootState.REBOOT_RUNNING, step)) {
            told = gist;
            toldNs = nowNs;
        }
    }

    /** No report follows, also if a signal has interrupted the thread that goes on looking. */
    synchronized void stopped(String host, RebootState state, String text) {
        isOver = true;
        post(host, state, text);
    }

    private boolean post(String host, RebootState state, String text) {
        String line = text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
        try {
            sink.post(
                    host,
                    new Requests.RebootReport(
                            state.word(), line.length() > TEXT_MAX ? line.substring(0, TEXT_MAX) + "..." : line));
            return true;
        } catch (CliFault unavailable) {
            return false;
        }
    }
}
