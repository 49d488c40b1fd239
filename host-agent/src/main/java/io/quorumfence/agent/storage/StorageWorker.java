package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.wire.HeaderCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One storage's thread: opens the worker, takes one command at a time, opens it again when its process is gone. The
 * monitor guards a few fields and is never held across I/O, so {@link #offer} returns at once whatever the storage
 * does.
 */
final class StorageWorker implements Runnable {
    /** How long to wait for a predecessor's process, which ends when its hanging write does. */
    static final Duration HELD_RETRY = Duration.ofMillis(500);

    private static final Duration RETRY_FIRST = Duration.ofMillis(500);
    private static final Duration RETRY_LONGEST = Duration.ofSeconds(4);
    private static final long CLOSE_MS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(StorageWorker.class);

    private final WorkerScope scope;
    private final StorageId storage;
    private final LongSupplier rawClockNs;
    private final Consumer<Observation> sink;
    private final Runnable replaced;
    private final Thread thread;

    /** Written before the thread starts. */
    private MarkExchange marks = MarkExchange.NONE;

    private int capacity = Integer.MAX_VALUE;
    private boolean open;
    private boolean closed;
    private boolean busy;
    private String why = "the storage is being opened";
    private @Nullable StorageCommand pending;
    private @Nullable StorageLink process;

    /** @param replaced told once the storage turns out to be of a newer cell than this boot belongs to */
    StorageWorker(WorkerScope scope, LongSupplier rawClockNs, Consumer<Observation> sink, Runnable replaced) {
        this.scope = scope;
        storage = scope.storage().id();
        this.rawClockNs = rawClockNs;
        this.sink = sink;
        this.replaced = replaced;
        thread = Threads.daemon("lane-" + storage, this);
    }

    void start(MarkExchange exchange) {
        marks = exchange;
        thread.start();
    }

    /** Hands a command to the worker's thread, or answers at once that it cannot be taken. */
    void offer(StorageCommand command) {
        String refusal;
        synchronized (this) {
            if (open && !busy) {
                busy = true;
                pending = command;
                notifyAll();
                return;
            }
            // Never queued: the core gives a worker its next command after the answer to the last one.
            refusal = open ? "busy: the previous operation has not finished" : "storage closed: " + why;
        }
        sink.accept(failed(command, refusal));
    }

    private StorageObservation failed(StorageCommand command, String detail) {
        long now = rawClockNs.getAsLong();
        return StorageFailures.of(command, IoResult.failure(now, now, detail));
    }

    @Override
    public void run() {
        Duration wait = RETRY_FIRST;
        try {
            while (!isClosed()) {
                boolean wasOpen = false;
                boolean held = false;
                try {
                    WorkerSession session = open();
                    wasOpen = true;
                    wait = RETRY_FIRST;
                    serve(session);
                } catch (WorkerGoneException e) {
                    held = e.isHeldByPredecessor();
                    shut(e.line(), false);
                } catch (WorkerShutException e) {
                    if (e.isWentBack()) {
                        // First: whoever hears of it may stop this agent, and the next one has to know.
                        WorkerMemory.keepOld(scope.memory(), e.oldEpoch());
                    }
                    shut(e.line(), e.isForGood());
                    if (e.isWentBack()) {
                        keepMarked(e.oldEpoch());
                    }
                    if (e.isOfNewCell()) {
                        replaced.run();
                    }
                    if (e.isForGood()) {
                        return;
                    }
                } catch (RuntimeException e) {
                    LOG.error("storage lane failed storage={}", storage, e);
                    shut("the storage process failed: " + Causes.of(e), false);
                } finally {
                    endProcess();
                }
                pause(held ? HELD_RETRY : wait);
                wait = wasOpen || held ? RETRY_FIRST : longer(wait);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Duration longer(Duration wait) {
        Duration twice = wait.multipliedBy(2);
        return twice.compareTo(RETRY_LONGEST) < 0 ? twice : RETRY_LONGEST;
    }

    private StorageLink startProcess() throws WorkerGoneException, InterruptedException {
        StorageLink started = StorageLink.open(
                scope.program(),
                scope.lock(),
                scope.storage(),
                List.of(scope.self().value()),
                rawClockNs);
        synchronized (this) {
            process = started;
            if (closed) {
                throw new InterruptedException("closed");
            }
        }
        return started;
    }

    /**
     * All that is left to do on a storage that came back old: hosts that boot later must know. A write may fail, and
     * the storage may come back once more without the word, so this goes on until it is initialised anew.
     */
    private void keepMarked(long epoch) throws InterruptedException {
        OldMark mark = new OldMark(scope, new HeaderCodec(scope.keys()));
        boolean old = true;
        while (old) {
            Duration wait = scope.beat();
            try {
                old = mark.leave(running(), epoch);
            } catch (WorkerGoneException e) {
                endProcess();
                wait = RETRY_LONGEST;
            } catch (WorkerShutException e) {
                wait = RETRY_LONGEST;
            }
            pause(wait);
        }
    }

    private StorageLink running() throws WorkerGoneException, InterruptedException {
        StorageLink known;
        synchronized (this) {
            known = process;
        }
        return known == null ? startProcess() : known;
    }

    private WorkerSession open() throws WorkerGoneException, WorkerShutException, InterruptedException {
        StorageLink started = startProcess();
        WorkerSession session = new WorkerOpening(scope, this::pause, marks).open(started);
        session.exchange(marks);
        synchronized (this) {
            open = true;
            capacity = session.capacity();
            why = "";
        }
        LOG.info("storage lane opened storage={} pid={}", storage, started.pid());
        sink.accept(new StorageObservation.LaneOpened(storage, session.ballotRoom(), Optional.of(session.beatVms())));
        return session;
    }

    private void serve(WorkerSession session) throws WorkerGoneException, WorkerShutException, InterruptedException {
        while (true) {
            StorageCommand command = take();
            StorageObservation result = session.run(command);
            synchronized (this) {
                pending = null;
                busy = false;
            }
            sink.accept(result);
        }
    }

    private synchronized StorageCommand take() throws InterruptedException {
        while (pending == null) {
            if (closed) {
                throw new InterruptedException("closed");
            }
            wait();
        }
        return pending;
    }

    /** Nothing is taken from here on; the command under way, if any, is answered first. */
    private void shut(String detail, boolean forGood) {
        List<Observation> answers = new ArrayList<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            if (pending != null) {
                answers.add(failed(pending, detail));
            }
            if (open || !why.equals(detail)) {
                LOG.info("storage lane closed storage={} reason={}", storage, detail);
                answers.add(new StorageObservation.LaneShut(storage, detail, forGood));
            }
            pending = null;
            busy = false;
            open = false;
            why = detail;
        }
        answers.forEach(sink);
    }

    /** One that hangs in the kernel is left behind; its lock keeps the next one out. */
    private void endProcess() throws InterruptedException {
        StorageLink old;
        synchronized (this) {
            old = process;
            process = null;
        }
        if (old != null) {
            old.close();
            old.awaitEnd(CLOSE_MS / 4);
        }
    }

    private synchronized void pause(Duration span) throws InterruptedException {
        long end = System.nanoTime() + span.toNanos();
        long left = span.toNanos();
        while (!closed && left > 0) {
            wait(left / 1_000_000, (int) (left % 1_000_000));
            left = end - System.nanoTime();
        }
        if (closed) {
            throw new InterruptedException("closed");
        }
    }

    /** How many hosts the storage has room for, as far as is known. */
    synchronized int capacity() {
        return capacity;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Ends process and thread; returns within a few seconds even when the storage hangs. */
    void close() throws InterruptedException {
        synchronized (this) {
            closed = true;
            open = false;
            why = "the agent is stopping";
            if (process != null) {
                process.close();
            }
            notifyAll();
        }
        thread.join(CLOSE_MS);
    }
}
