package io.quorumfence.coordinator.fake;

import io.vertx.core.Future;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waiting in tests: for a future, or for a condition; never for a time. */
public final class Waits {
    private static final long LIMIT_S = 60;

    private Waits() {}

    /** The future's result, or a failed test. */
    public static <T> T on(Future<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        } catch (ExecutionException e) {
            throw new AssertionError("failed: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("nothing within " + LIMIT_S + " s", e);
        }
    }

    /** Until the condition holds. */
    public static void until(String what, BooleanSupplier condition) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_S);
        // Many conditions run a whole command, so asking without a pause would take a core from the coordinator.
        for (long pauseMs = 2; !condition.getAsBoolean(); pauseMs = Math.min(2 * pauseMs, 200)) {
            if (System.nanoTime() > endNs) {
                throw new AssertionError("not within " + LIMIT_S + " s: " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
    }
}
