package io.quorumfence.agent.host;

import io.vertx.core.Context;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Named daemon threads and bounded pools, for calls that can hang for ever. Each resource has its own pool, so that
 * none waits for another. An idle pool has no thread.
 */
public final class Threads {
    /** A pool size at which each hung disk of a large host can hold a thread without delaying other work. */
    public static final int ONE_PER_DISK = 2048;

    private static final long IDLE_S = 2;

    private Threads() {}

    /** A thread that is not started yet. */
    public static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    public static Thread start(String name, Runnable work) {
        Thread thread = daemon(name, work);
        thread.start();
        return thread;
    }

    /** Runs work that may hang on a new thread, so that the caller can stop waiting for it. */
    public static <T> Future<T> call(String name, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        start(name, task);
        return task;
    }

    /** Runs work that may hang in a pool, and gives its result on an event loop. */
    public static <T> io.vertx.core.Future<T> call(Executor pool, Context loop, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        pool.execute(() -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return io.vertx.core.Future.fromCompletionStage(result, loop);
    }

    /** One thread, for tasks that may be delayed. */
    public static ScheduledThreadPoolExecutor timer(String name) {
        return ending(new ScheduledThreadPoolExecutor(1, work -> daemon(name, work)));
    }

    /** One thread, which refuses a task while {@code waitingMax} others wait. */
    public static ThreadPoolExecutor serial(String name, int waitingMax) {
        return pool(name, 1, new ArrayBlockingQueue<>(waitingMax));
    }

    /** The same, but the thread stays once it has started. */
    public static ThreadPoolExecutor resident(String name, int waitingMax) {
        ThreadPoolExecutor pool = serial(name, waitingMax);
        pool.allowCoreThreadTimeOut(false);
        return pool;
    }

    /** Runs a task at once, or refuses it while all threads are busy. */
    public static ThreadPoolExecutor refusing(String name, int threadsMax) {
        return pool(name, threadsMax, new SynchronousQueue<>());
    }

    /** Runs a task at once, or queues it while all threads are busy. The caller bounds the number of its tasks. */
    public static ThreadPoolExecutor queueing(String name, int threadsMax) {
        // The executor adds a thread only if the queue declines the task, so it declines unless a thread is idle.
        ThreadPoolExecutor pool = pool(name, threadsMax, new LinkedTransferQueue<>() {
            @Override
            public boolean offer(Runnable task) {
                return tryTransfer(task);
            }
        });
        pool.setRejectedExecutionHandler((task, full) -> {
            if (full.isShutdown()) {
                throw new RejectedExecutionException(name + " is closed");
            }
            full.getQueue().add(task);
            full.prestartCoreThread(); // The last thread may have ended meanwhile.
        });
        return pool;
    }

    private static ThreadPoolExecutor pool(String name, int threadsMax, BlockingQueue<Runnable> queue) {
        return ending(new ThreadPoolExecutor(1, threadsMax, 0, TimeUnit.SECONDS, queue, work -> daemon(name, work)));
    }

    private static <T extends ThreadPoolExecutor> T ending(T pool) {
        pool.setKeepAliveTime(IDLE_S, TimeUnit.SECONDS);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
