package io.quorumfence.coordinator.cell;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls one agent for its status, never twice at a time: a poll that hangs delays the next one of this agent and nobody
 * else. Belongs to one event loop.
 */
public final class AgentPoller {
    /** A hurried poll follows the one before it after at least this fraction of the busy pause. */
    private static final int HURRY_DIVISOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(AgentPoller.class);

    private final Vertx vertx;
    private final Function<AgentAddress, Future<AgentReport>> status;
    private final AgentAddress agent;
    private final long restMs;
    private final long busyMs;
    private final Consumer<AgentReport> sink;
    private final PollTimes times = new PollTimes();
    private boolean isBusy;
    private boolean isHurried;
    private boolean isOut;
    private boolean isClosed;
    private long timer = -1;
    private long startedMs;

    /**
     * Starts with {@link #start}.
     *
     * @param restMs pause between the starts of two polls at rest
     * @param busyMs the same while requests are pending
     */
    public AgentPoller(
            Vertx vertx,
            Function<AgentAddress, Future<AgentReport>> status,
            AgentAddress agent,
            long restMs,
            long busyMs,
            Consumer<AgentReport> sink) {
        this.vertx = vertx;
        this.status = status;
        this.agent = agent;
        this.restMs = restMs;
        this.busyMs = busyMs;
        this.sink = sink;
    }

    public void start() {
        poll();
    }

    /** A change to the busy pace polls at once, or as soon as the poll that is out has ended. */
    public void pace(boolean nowBusy) {
        boolean faster = nowBusy && !isBusy;
        isBusy = nowBusy;
        if (faster && !isOut) {
            vertx.cancelTimer(timer);
            poll();
        }
    }

    /**
     * Somebody waits for a status that is newer than now, so the next poll comes early. The agent is left alone for as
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

    private void poll() {
        if (isClosed || isOut) {
            return;
        }
        isOut = true;
        isHurried = false;
        startedMs = nowMs();
        status.apply(agent).onComplete(result -> {
            isOut = false;
            times.add(nowMs() - startedMs);
            if (!isClosed) {
                // One bad status must not leave the coordinator blind to this agent for good.
                try {
                    if (result.succeeded()) {
                        sink.accept(result.result());
                    } else {
                        LOG.warn("cannot use the status of {}; the polls go on", agent.host(), result.cause());
                    }
                } finally {
                    scheduleNext();
                }
            }
        });
    }

    private void scheduleNext() {
        if (isOut || isClosed) {
            return;
        }
        long pauseMs = isBusy ? busyMs : restMs;
        if (isHurried) {
            pauseMs = Math.min(pauseMs, Math.max(busyMs / HURRY_DIVISOR, 2 * times.workMs()));
        }
        vertx.cancelTimer(timer);
        timer = vertx.setTimer(Math.max(1, startedMs + pauseMs - nowMs()), fired -> poll());
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }
}
