package io.quorumfence.agent.fencing.cluster;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.HostId;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.Observation;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps siblings from working on one suspect in parallel. It saves work; safety never rests on it.
 *
 * <p>An attempt to fence first takes this process's own lock for the suspect. It then takes the cluster's, which has a
 * lease, on a thread kept for that. The cluster's locks are re-entrant for a thread, so without the local one two
 * attempts of this process could hold one lock. (Vert.x's own distributed lock has that very hole, and neither lease
 * nor owner.)
 *
 * <p>The holder renews its lease by repeating the command. The lock of a holder that stops doing so expires.
 *
 * <p>Every {@link LocalCommand.TakeLock} is answered by one {@link EffectObservation.LockAnswered} within
 * {@value #ANSWER_MS} ms, whatever the cluster does; a lock that is won later is given back at once. All methods may be
 * called from any thread and never block.
 */
public final class CourtesyLock {
    /** A healthy cluster takes 40 ms; where the dead host kept the lock, all of ANSWER_MS is added to the failover. */
    static final long WAIT_MS = 150;

    static final long ANSWER_MS = 250;
    static final long LEASE_MS = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(CourtesyLock.class);
    /** What an answer needs on its way back from the cluster, so that a full wait still ends as "held elsewhere". */
    private static final long RETURN_MS = 100;
    /** The lease runs from the lock's owner's moment, before the one seen here; this is later than its end. */
    private static final long LOCAL_LEASE_NS = TimeUnit.MILLISECONDS.toNanos(LEASE_MS + 1_000);

    /** Renewals closer together than this are not worth a call to the cluster. */
    private static final long RENEWAL_GAP_NS = TimeUnit.SECONDS.toNanos(1);

    private enum State {
        /** The cluster is being asked. */
        ASKED,
        HELD,
        /** Answered without the lock, and the cluster may still give it. */
        GIVEN_UP,
        /** Being given back. */
        RETURNING
    }

    private static final class Hold {
        final HostId suspect;
        final long work;
        final long sinceNs;
        State state = State.ASKED;
        long leaseStartNs;
        boolean renewing;

        Hold(HostId suspect, long work, long sinceNs) {
            this.suspect = suspect;
            this.work = work;
            this.sinceNs = sinceNs;
            this.leaseStartNs = sinceNs;
        }
    }

    private final Supplier<Optional<ClusterLocks>> cluster;
    private final Vertx vertx;
    private final Consumer<Observation> inbox;
    private final LongSupplier nowNs;
    private final Map<HostId, Hold> holds = new HashMap<>();
    /** Hazelcast's locks belong to this thread. It has at most two tasks a suspect. */
    private final ThreadPoolExecutor thread = Threads.resident("qf-courtesy-lock", 1024);

    /**
     * @param vertx the agent's, for timers
     * @param inbox takes answers on any thread; must not block
     * @param nowNs a monotonic clock
     */
    public CourtesyLock(CellCluster cluster, Vertx vertx, Consumer<Observation> inbox, LongSupplier nowNs) {
        this(cluster::locks, vertx, inbox, nowNs);
    }

    CourtesyLock(
            Supplier<Optional<ClusterLocks>> cluster, Vertx vertx, Consumer<Observation> inbox, LongSupplier nowNs) {
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        this.cluster = cluster;
        this.vertx = vertx;
        this.inbox = inbox;
        this.nowNs = nowNs;
    }

    public void take(LocalCommand.TakeLock command) {
        Optional<ClusterLocks> locks = cluster.get();
        Hold hold = new Hold(command.suspect(), command.work(), nowNs.getAsLong());
        Optional<LockAnswer> atOnce = locks.isEmpty() ? Optional.of(LockAnswer.UNAVAILABLE) : enter(hold, locks.get());
        if (atOnce.isPresent()) {
            answer(hold, atOnce.get());
            return;
        }
        vertx.setTimer(ANSWER_MS, ignored -> {
            if (move(hold, State.ASKED, State.GIVEN_UP)) {
                answer(hold, LockAnswer.UNAVAILABLE);
            }
        });
        thread.execute(() -> acquire(hold, locks.get()));
    }

    /** Gives back what this attempt to fence holds or waits for; nothing else. */
    public void release(LocalCommand.ReleaseLock command) {
        Hold hold;
        synchronized (holds) {
            hold = holds.get(command.suspect());
            if (hold == null || hold.work != command.work()) {
                return;
            }
        }
        if (move(hold, State.ASKED, State.GIVEN_UP)) {
            answer(hold, LockAnswer.UNAVAILABLE);
        } else if (move(hold, State.HELD, State.RETURNING)) {
            thread.execute(() -> giveBack(hold));
        }
    }

    /** Takes the local lock; an answer means that the caller does not wait for the cluster. */
    private Optional<LockAnswer> enter(Hold hold, ClusterLocks locks) {
        synchronized (holds) {
            Hold known = holds.get(hold.suspect);
            if (known == null || isOver(known, hold.sinceNs)) {
                holds.put(hold.suspect, hold);
                return Optional.empty();
            }
            if (known.state == State.HELD && known.work == hold.work) {
                if (!known.renewing && hold.sinceNs - known.leaseStartNs >= RENEWAL_GAP_NS) {
                    known.renewing = true;
                    thread.execute(() -> renew(known, locks));
                }
                return Optional.of(LockAnswer.ACQUIRED);
            }
            return Optional.of(
                    switch (known.state) {
                        case HELD, ASKED -> LockAnswer.HELD_ELSEWHERE;
                        case GIVEN_UP, RETURNING -> LockAnswer.UNAVAILABLE;
                    });
        }
    }

    /** A renewal that gets no answer leaves the current lease running. */
    private void renew(Hold hold, ClusterLocks locks) {
        long startNs = nowNs.getAsLong();
        boolean renewed = false;
        try {
            renewed = locks.tryLock(hold.suspect, 0, LEASE_MS);
            if (!renewed) {
                leave(hold);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.debug("the fencing lock for {} was not renewed: {}", hold.suspect, e.getMessage());
        }
        synchronized (holds) {
            hold.renewing = false;
            if (renewed) {
                hold.leaseStartNs = startNs;
            }
        }
    }

    /** The suspects whose lock this host holds. */
    List<HostId> held() {
        long atNs = nowNs.getAsLong();
        synchronized (holds) {
            return holds.values().stream()
                    .filter(hold -> hold.state == State.HELD && !isOver(hold, atNs))
                    .map(hold -> hold.suspect)
                    .sorted()
                    .toList();
        }
    }

    private static boolean isOver(Hold known, long atNs) {
        return known.state == State.HELD && atNs - known.leaseStartNs >= LOCAL_LEASE_NS;
    }

    private boolean move(Hold hold, State from, State to) {
        synchronized (holds) {
            if (hold.state != from) {
                return false;
            }
            hold.state = to;
            return true;
        }
    }

    private void leave(Hold hold) {
        synchronized (holds) {
            holds.remove(hold.suspect, hold);
        }
    }

    private void acquire(Hold hold, ClusterLocks locks) {
        long waitMs = Math.min(WAIT_MS, ANSWER_MS - RETURN_MS - passedMs(hold));
        // Another suspect's turn may have taken the time; then the cluster is not asked any more.
        LockAnswer outcome = waitMs > 0 ? ask(hold, locks, waitMs) : LockAnswer.UNAVAILABLE;
        if (outcome == LockAnswer.ACQUIRED) {
            if (move(hold, State.ASKED, State.HELD)) {
                answer(hold, outcome);
            } else {
                unlock(hold, locks);
                leave(hold);
            }
            return;
        }
        boolean waitedFor = move(hold, State.ASKED, State.GIVEN_UP);
        // Left before the answer: whoever hears it and asks again must not find this one in the way.
        leave(hold);
        if (waitedFor) {
            answer(hold, outcome);
        }
    }

    private LockAnswer ask(Hold hold, ClusterLocks locks, long waitMs) {
        try {
            return locks.tryLock(hold.suspect, waitMs, LEASE_MS) ? LockAnswer.ACQUIRED : LockAnswer.HELD_ELSEWHERE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return LockAnswer.UNAVAILABLE;
        } catch (RuntimeException e) {
            LOG.debug("the fencing lock for {} gave no answer: {}", hold.suspect, e.getMessage());
            // It may have been taken all the same, and would then be re-entered by the next attempt.
            unlock(hold, locks);
            return LockAnswer.UNAVAILABLE;
        }
    }

    private void giveBack(Hold hold) {
        cluster.get().ifPresent(locks -> unlock(hold, locks));
        leave(hold);
    }

    private static void unlock(Hold hold, ClusterLocks locks) {
        try {
            locks.unlock(hold.suspect);
        } catch (RuntimeException e) {
            LOG.debug("the fencing lock for {} was not released and will expire: {}", hold.suspect, e.getMessage());
        }
    }

    private long passedMs(Hold hold) {
        return TimeUnit.NANOSECONDS.toMillis(nowNs.getAsLong() - hold.sinceNs);
    }

    private void answer(Hold hold, LockAnswer answer) {
        inbox.accept(new EffectObservation.LockAnswered(hold.work, answer));
    }
}
