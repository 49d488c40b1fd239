package io.quorumfence.sim.campaign;

import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.BadInput;
import io.quorumfence.sim.world.Violation;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs many seeds on some threads; each run is single-threaded and follows from its seed alone. Whenever it is stopped,
 * the seeds that were played are the first ones, without a gap: so another campaign can go on behind them.
 */
public final class Campaign {
    /** Every so many seeds one is run twice, and the two must be the same. */
    private static final long TWICE_EVERY = 1_000;

    private static final Duration PROGRESS_EVERY = Duration.ofMinutes(1);

    private final LongFunction<Run.Result> play;
    private final String pins;
    private final int threads;
    private final Consumer<String> told;
    private final AtomicReference<IllegalStateException> fault = new AtomicReference<>();
    private volatile boolean stopped;

    /** @param told takes a line for each failing seed, at once, and one a minute on how far it is; from any thread */
    public Campaign(Schedule.Wish wish, int threads, Consumer<String> told) {
        this(seed -> play(seed, wish), wish.pins(), threads, told);
    }

    Campaign(LongFunction<Run.Result> play, String pins, int threads, Consumer<String> told) {
        this.play = play;
        this.pins = pins;
        this.threads = threads;
        this.told = told;
    }

    /** No further seed is begun; those under way end and count. From any thread. */
    public void stop() {
        stopped = true;
    }

    /**
     * Seeds from {@code from} on, so many, or fewer when it is stopped.
     *
     * @throws IllegalStateException when a seed came to no verdict, or to two
     */
    public Summary run(long from, long seeds) {
        if (from > Long.MAX_VALUE - seeds) {
            throw new BadInput("--from plus --seeds is at most " + Long.MAX_VALUE);
        }
        Summary sum = new Summary();
        AtomicLong begun = new AtomicLong();
        CountDownLatch ended = new CountDownLatch(threads);
        Runnable work = () -> {
            try {
                long nth;
                while (!stopped && (nth = begun.getAndIncrement()) < seeds) {
                    count(from + nth, sum);
                }
            } finally {
                ended.countDown();
            }
        };
        for (int i = 0; i < threads; i++) {
            new Thread(work, "sim-" + i).start();
        }
        await(ended, sum, seeds);
        IllegalStateException thrown = fault.get();
        if (thrown != null) {
            throw thrown;
        }
        return sum;
    }

    private void await(CountDownLatch ended, Summary sum, long seeds) {
        long beganNs = System.nanoTime();
        try {
            while (!ended.await(PROGRESS_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
                told.accept(sum.progress(seeds, (System.nanoTime() - beganNs) / 1e9));
            }
        } catch (InterruptedException e) {
            stop();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the campaign was interrupted", e);
        }
    }

    private void count(long seed, Summary sum) {
        try {
            Run.Result result = play.apply(seed);
            sum.add(result);
            if (!result.violations().isEmpty()) {
                Violation first = result.violations().get(0);
                told.accept(first.invariant() + " " + first.what() + replayWith(seed));
            }
        } catch (RuntimeException | Error e) {
            // Errors too: a core that recurses without end would else cost a thread, and the campaign would look clean.
            stop();
            fault.compareAndSet(null, new IllegalStateException("no verdict: " + e + replayWith(seed), e));
        }
    }

    private String replayWith(long seed) {
        return "; replay with: " + Summary.replayOf(seed, pins);
    }

    private static Run.Result play(long seed, Schedule.Wish wish) {
        boolean twice = seed % TWICE_EVERY == 0;
        Run run = new Run(Schedule.of(seed, wish), false);
        run.cell.isDigesting = twice;
        Run.Result result = run.go();
        if (twice) {
            Run again = new Run(Schedule.of(seed, wish), false);
            again.cell.isDigesting = true;
            if (again.go().fingerprint() != result.fingerprint() || again.cell.digest != run.cell.digest) {
                throw new IllegalStateException("seed " + seed + " ran in two ways");
            }
        }
        return result;
    }
}
