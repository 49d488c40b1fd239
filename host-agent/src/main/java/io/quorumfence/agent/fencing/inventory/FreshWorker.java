package io.quorumfence.agent.fencing.inventory;

import io.quorumfence.agent.host.Threads;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One daemon thread for one kind of call that may block for ever, so that {@link VmWatch} still lists the VMs in time
 * when libvirt or /proc hangs. At most one call is in flight and one is due: all who ask meanwhile share the one that
 * is due. So an answer is never older than its question, and a hung call costs one thread and no queue.
 */
final class FreshWorker<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FreshWorker.class);

    private final Supplier<T> work;
    private final BiConsumer<Long, T> listener;
    private final ThreadPoolExecutor worker;
    private final AtomicLong begun = new AtomicLong();

    /** @param listener gets every answer with its number, on the worker's thread */
    FreshWorker(String name, Supplier<T> work, BiConsumer<Long, T> listener) {
        this.work = work;
        this.listener = listener;
        worker = Threads.serial(name, 1);
        worker.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Asks for a call that starts after this. Returns its number; an answer with a higher one will do too. */
    long ask() {
        // Read first: a call takes its number after it has left the queue, so the one that is due gets at least this.
        long number = begun.get() + 1;
        worker.execute(this::call);
        return number;
    }

    /** Lets the thread end as soon as it can; a hung call is left to itself. */
    @Override
    public void close() {
        worker.getQueue().clear();
        worker.shutdown();
    }

    private void call() {
        long number = begun.incrementAndGet();
        try {
            listener.accept(number, work.get());
        } catch (RuntimeException | LinkageError e) {
            // No answer is an answer: whoever waits gives up in time.
            LOG.error("{} failed", Thread.currentThread().getName(), e);
        }
    }
}
