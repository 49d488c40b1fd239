package io.quorumfence.model;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The last success and the last error of work that a failover needs. A job is judged by its successes alone, so one
 * that hangs, or whose loop has ended, is overdue like one that fails. Not thread-safe.
 */
public final class RecurringJob {
    /** Leaves a busy host time for several attempts, and the status time to show the cause within a minute. */
    public static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(40);

    private static final int ERRORS_MAX = 8;
    private static final int ERROR_CHARS_MAX = 300;

    private final String task;
    private final long limitNs;
    private boolean isDue;

    /** The last success, or the time at which the job became due after a rest. */
    private long sinceNs;

    /** The different errors since then. A repeated one keeps its place, because each new text is a new alert. */
    private List<String> errors = List.of();

    /** @param task completes "cannot ..." */
    public RecurringJob(String task) {
        this(task, LIMIT_NS);
    }

    public RecurringJob(String task, long limitNs) {
        this.task = task;
        this.limitNs = limitNs;
    }

    /** Expects successes from now on, unless it does so already. */
    public void due(long nowNs) {
        if (!isDue) {
            succeeded(nowNs);
        }
    }

    /** The job has nothing to do until it is due again. */
    public void rest() {
        isDue = false;
        errors = List.of();
    }

    public void succeeded(long nowNs) {
        isDue = true;
        sinceNs = nowNs;
        errors = List.of();
    }

    /** A part of a long attempt has succeeded. After an error that counts for nothing: a later part may fail again. */
    public void progressed(long nowNs) {
        if (errors.isEmpty()) {
            sinceNs = nowNs;
        }
    }

    public void failed(String error, long nowNs) {
        due(nowNs);
        String line = error.substring(0, Math.min(error.length(), ERROR_CHARS_MAX))
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
        if (errors.size() < ERRORS_MAX && !errors.contains(line)) {
            errors = Stream.concat(errors.stream(), Stream.of(line)).toList();
        }
    }

    /** Notes how the work ends. What it throws is thrown on. */
    public void run(Runnable work, long nowNs) {
        try {
            work.run();
            succeeded(nowNs);
        } catch (RuntimeException | LinkageError | StackOverflowError bug) {
            failed(describe(bug), nowNs);
            throw bug;
        }
    }

    public static String describe(Throwable bug) {
        return Objects.requireNonNullElse(bug.getMessage(), "an internal error; the log has the details");
    }

    /** For how long the job has been due without a success. */
    public long waitedNs(long nowNs) {
        return isDue ? nowNs - sinceNs : 0;
    }

    /** The last error since the last success. */
    public Optional<String> error() {
        return errors.isEmpty() ? Optional.empty() : Optional.of(errors.get(errors.size() - 1));
    }

    /** "cannot TASK: ERROR", if the job has failed since its last success. */
    public Optional<String> failure() {
        return error().map(this::because);
    }

    /** The same, if the last success is too long ago. */
    public Optional<String> overdue(long nowNs) {
        return waitedNs(nowNs) > limitNs
                ? failure()
                        .or(() -> Optional.of(because(
                                "it has not finished within " + TimeUnit.NANOSECONDS.toSeconds(limitNs) + " s")))
                : Optional.empty();
    }

    private String because(String error) {
        return "cannot " + task + ": " + error;
    }
}
