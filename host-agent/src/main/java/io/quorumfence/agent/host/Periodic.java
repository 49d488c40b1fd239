package io.quorumfence.agent.host;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job that the shared Vert.x's timers repeat. It has a thread only while it runs, so it may block. Its runs never
 * overlap, so one that hangs costs one thread and delays no other job. Any thread may call it, and no call blocks.
 */
public final class Periodic implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Periodic.class);
    private static final String IDLE = "periodic";
    private static final Executor THREADS = Threads.refusing(IDLE, Threads.ONE_PER_DISK);

    private final String name;
    private final Supplier<Duration> work;
    private Duration pause = Duration.ofSeconds(1);
    private long timer = -1;
    private boolean isRunning;
    private boolean isWanted;
    private boolean isClosed;

    /** @param work returns the pause until its next run. If it throws, the last pause applies. */
    public Periodic(String name, Supplier<Duration> work) {
        this.name = name;
        this.work = work;
    }

    /** A job with the same pause after each run. */
    public static Periodic every(String name, Duration pause, Runnable work) {
        Periodic job = new Periodic(name, () -> {
            work.run();
            return pause;
        });
        job.pause = pause;
        return job;
    }

    public synchronized void runAfter(Duration delay) {
        if (!isClosed) {
            timer = EventLoops.shared().setTimer(Math.max(1, delay.toMillis()), id -> runNow());
        }
    }

    /** If a run is under way, another follows it without a pause. */
    public synchronized void runNow() {
        isWanted = isRunning;
        if (!isRunning && !isClosed) {
            EventLoops.shared().cancelTimer(timer);
            THREADS.execute(this::run);
            isRunning = true;
        }
    }

    /** A run that is under way goes on to its end. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }

    private void run() {
        Thread.currentThread().setName(name);
        try {
            pause = work.get();
        } catch (RuntimeException e) {
            LOG.error("The job {} has failed, and will run again.", name, e);
        } finally {
            Thread.currentThread().setName(IDLE);
            finished();
        }
    }

    private synchronized void finished() {
        isRunning = false;
        if (isWanted) {
            runNow();
        } else {
            runAfter(pause);
        }
    }
}
