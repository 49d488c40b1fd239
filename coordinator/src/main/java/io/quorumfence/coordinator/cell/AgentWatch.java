package io.quorumfence.coordinator.cell;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.model.HostId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a request for the next status with one agent, which answers it with a change or a sign of life. An agent that
 * is silent, or too old to push, is polled instead. One that hangs delays nobody else. Belongs to one event loop.
 */
public final class AgentWatch {
    /** A hurried request follows the one before it after at least this fraction of the busy pause. */
    private static final int HURRY_DIVISOR = 10;
    /** A busy cell gets at most so many signs of life in the time of one at rest. */
    private static final int BUSY_SIGNS = 4;

    private static final Logger LOG = LoggerFactory.getLogger(AgentWatch.class);

    /** What the latest answer was. */
    public enum Heard {
        CHANGE,
        SIGN_OF_LIFE,
        /** There was none, or the agent does not push. */
        NO_PUSH
    }

    /** The way to one agent's statuses. */
    public interface Line {
        /**
         * Reads a status that is newer than this call. Does not block, and ends by itself.
         *
         * @param waitMs for how long the agent may wait for a change
         * @param late gets an answer that comes after the agent was reported as silent
         */
        Future<AgentReport> read(long waitMs, Consumer<AgentReport> late);

        Heard heard();
    }

    private final Vertx vertx;
    private final Line line;
    private final HostId host;
    private final long restMs;
    private final long busyMs;
    private final Consumer<AgentReport> sink;
    private final PollTimes times = new PollTimes();
    private boolean isBusy;
    private boolean isHurried;
    private boolean isWaiting;
    private boolean isPolling;
    private boolean isClosed;
    private long timer = -1;
    private long polledMs;
    private long answeredMs;

    /**
     * Starts with {@link #start}.
     *
     * @param restMs the longest time between two answers
     * @param busyMs the shortest time between two changes while requests are pending
     */
    public AgentWatch(Vertx vertx, Line line, HostId host, long restMs, long busyMs, Consumer<AgentReport> sink) {
        this.vertx = vertx;
        this.line = line;
        this.host = host;
        this.restMs = restMs;
        this.busyMs = busyMs;
        this.sink = sink;
    }

    public void start() {
        vertx.cancelTimer(timer);
        ask(0);
    }

    public void pace(boolean nowBusy) {
        if (nowBusy != isBusy) {
            isBusy = nowBusy;
            scheduleNext();
        }
    }

    /**
     * Somebody waits for a status that is newer than now, even if nothing has changed. The agent is left alone for as
     * long as it works on a status: however many wait, hurrying keeps it busy half the time at most.
     */
    public void hurry() {
        if (!isHurried) {
            isHurried = true;
            scheduleNext();
        }
    }

    public void close() {
        isClosed = true;
        vertx.cancelTimer(timer);
    }

    private void ask(long waitMs) {
        if (waitMs > 0) {
            isWaiting = true;
        } else {
            isPolling = true;
            isHurried = false;
            polledMs = nowMs();
        }
        line.read(waitMs, this::take).onComplete(result -> {
            answeredMs = nowMs();
            if (waitMs > 0) {
                isWaiting = false;
            } else {
                isPolling = false;
                times.add(answeredMs - polledMs);
            }
            // One bad status must not leave the coordinator blind to this agent for good.
            try {
                if (result.succeeded()) {
                    take(result.result());
                } else {
                    LOG.warn("cannot use the status of {}; the polls go on", host, result.cause());
                }
            } finally {
                scheduleNext();
            }
        });
    }

    private void take(AgentReport report) {
        if (!isClosed) {
            sink.accept(report);
        }
    }

    private void scheduleNext() {
        vertx.cancelTimer(timer);
        if (isPolling || isClosed || (isWaiting && !isHurried)) {
            return;
        }
        long pauseMs = isBusy ? busyMs : restMs;
        if (isHurried) {
            askAt(polledMs + Math.min(pauseMs, Math.max(busyMs / HURRY_DIVISOR, 2 * times.workMs())), 0);
        } else if (line.heard() == Heard.NO_PUSH) {
            askAt(polledMs + pauseMs, 0);
        } else {
            // The pause after a change joins those that follow.
            long joinMs = line.heard() == Heard.SIGN_OF_LIFE ? 0 : isBusy ? busyMs : restMs / 2;
            long quietMs = isBusy ? Math.max(busyMs, restMs / BUSY_SIGNS) : restMs;
            askAt(answeredMs + joinMs, quietMs - joinMs);
        }
    }

    private void askAt(long atMs, long waitMs) {
        if (waitMs > 0 && atMs <= nowMs()) {
            ask(waitMs);
        } else {
            timer = vertx.setTimer(Math.max(1, atMs - nowMs()), fired -> ask(waitMs));
        }
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }
}
