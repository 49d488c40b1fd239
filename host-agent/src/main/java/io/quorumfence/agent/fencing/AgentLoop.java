package io.quorumfence.agent.fencing;

import io.quorumfence.agent.fencing.core.AgentCore;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.StatusReport;
import io.quorumfence.agent.fencing.core.Verdicts;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.StandInSpoke;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.step.Step;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Steps the fencing core with the observations from one inbox, and hands its commands to the adapters. One event loop
 * owns the core's state and changes it in place. Nothing here blocks. Other threads {@link #offer} observations, and
 * read the immutable {@link #view} that each step publishes.
 *
 * <p>A step that throws is a bug, and has issued and published nothing: the process then ends as if it had crashed just
 * before it, and its supervisor begins the next one (decision 0199).
 */
public final class AgentLoop {
    private static final Logger LOG = LoggerFactory.getLogger(AgentLoop.class);
    /** No tick for so long: this process was paused. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** So long the inbox may keep the timers waiting. */
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long STATUS_LIMIT_S = 5;

    private static final Observation TICK = new LocalObservation.Ticked();

    private final Vertx vertx;
    private final Context context;
    private final LongSupplier clock;
    private final EventLog log;
    private final FlushGate gate;
    private final Queue<Observation> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    /** Null once a step has thrown, which leaves it half changed. */
    private @Nullable AgentState state;

    private volatile CoreView view;
    private volatile Verdicts verdicts;
    private volatile Runnable changed = () -> {};
    private volatile long worstDelayNs;
    private volatile long movedNs;
    private volatile long awakeNs;
    private long lastTickNs = Long.MIN_VALUE;
    private final Effectors effectors;
    private final Runnable crash;
    private final Supplier<Optional<StandInSpoke>> standIn;

    /**
     * @param initial belongs to the loop from now on
     * @param standIn what the stand-in has noted since the last call; must not block
     */
    public AgentLoop(
            Vertx vertx,
            LongSupplier clock,
            EventLog log,
            AgentState initial,
            Effectors effectors,
            Runnable crash,
            Supplier<Optional<StandInSpoke>> standIn) {
        this.standIn = standIn;
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.clock = clock;
        this.log = log;
        this.gate = new FlushGate(vertx, context, log);
        this.state = initial;
        this.view = CoreView.of(initial);
        this.verdicts = Verdicts.of(initial, clock.getAsLong());
        this.effectors = effectors;
        this.crash = crash;
    }

    /** Starts the timer that only wakes; the core compares times itself. */
    public void start(long tickMs) {
        long tickNs = TimeUnit.MILLISECONDS.toNanos(tickMs);
        context.runOnContext(ignored -> vertx.setPeriodic(tickMs, id -> {
            measureDelay(tickNs);
            offer(TICK);
        }));
    }

    /** How late the loop came to its own timer: what a held event loop would show first. */
    private void measureDelay(long tickNs) {
        long nowNs = clock.getAsLong();
        if (lastTickNs != Long.MIN_VALUE) {
            worstDelayNs = Math.max(worstDelayNs, nowNs - lastTickNs - tickNs);
        }
        lastTickNs = nowNs;
    }

    /** The worst delay of the loop's timer since the last call, in seconds. */
    public double takeWorstDelaySeconds() {
        long worst = worstDelayNs;
        worstDelayNs = 0;
        return worst / 1e9;
    }

    /** Gives the core something to take in; returns at once, on any thread. */
    public void offer(Observation observation) {
        inbox.add(observation);
        wake();
    }

    private void wake() {
        if (scheduled.compareAndSet(false, true)) {
            context.runOnContext(ignored -> drain());
        }
    }

    /** As of the last step. It is published before the step's commands, so whoever gets a reply also sees its cause. */
    public CoreView view() {
        return view;
    }

    /** Runs after each step that has decided something, or has another record or other VMs. It must not block. */
    public void tellChanges(Runnable listener) {
        changed = listener;
    }

    /** As of the last tick. */
    public Verdicts verdicts() {
        return verdicts;
    }

    /** The status with the core's own alerts, and the record of the same moment, which the message leaves out. */
    public record Status(StatusMessage message, Optional<CellRecord> record) {}

    /** Builds the status between two steps. It fails if the loop does not come to that in time. Any thread. */
    public CompletableFuture<Status> status(StatusMessage.@Nullable Cluster cluster) {
        // A timer, so that no number of requests can keep the event loop from its ticks.
        Executor betweenSteps = task -> context.runOnContext(ignored -> vertx.setTimer(1, id -> task.run()));
        return CompletableFuture.supplyAsync(() -> statusNow(cluster), betweenSteps)
                .orTimeout(STATUS_LIMIT_S, TimeUnit.SECONDS);
    }

    private Status statusNow(StatusMessage.@Nullable Cluster cluster) {
        AgentState own = Objects.requireNonNull(state, "a step has failed");
        return new Status(
                StatusReport.message(own, cluster, UnaryOperator.identity(), null, clock.getAsLong()), view.known());
    }

    /** When the core last took a step; 0 before the first. */
    public long movedNs() {
        return movedNs;
    }

    /** When the core went on after its last pause; 0 before the first. Read it after {@link #movedNs}. */
    public long awakeNs() {
        return awakeNs;
    }

    private void drain() {
        long beganNs = clock.getAsLong();
        Observation next;
        while ((next = inbox.poll()) != null) {
            // The clock first: after a pause between the two, the step must not judge the lease by old notes.
            long nowNs = clock.getAsLong();
            standIn.get().ifPresent(spoke -> one(spoke, nowNs));
            one(next, nowNs);
            if (nowNs - beganNs >= TURN_NS) {
                // A timer, because the event loop runs its tasks to the end before it looks at the other timers.
                vertx.setTimer(1, id -> drain());
                return;
            }
        }
        scheduled.set(false);
        // What was offered since the last poll has scheduled nothing.
        if (!inbox.isEmpty()) {
            wake();
        }
    }

    private void one(Observation observation, long nowNs) {
        AgentState own = state;
        if (own == null) {
            return;
        }
        try {
            // Before the step: what a core fails on is what a replay needs most.
            if (observation == TICK) {
                log.ticked(nowNs);
            } else {
                log.observed(observation, nowNs);
            }
            Step step = AgentCore.step(own, observation, nowNs);
            if (observation == TICK) {
                verdicts = Verdicts.of(own, nowNs);
            }
            CoreView before = view;
            view = CoreView.of(own);
            if (!step.events().isEmpty()
                    || view.recordVersion() != before.recordVersion()
                    || !view.vms().equals(before.vms())) {
                changed.run();
            }
            if (movedNs > 0 && nowNs - movedNs > PAUSE_NS) {
                awakeNs = nowNs;
            }
            movedNs = nowNs;

            gate.append(step.events(), nowNs);
            log.reached(own, nowNs);
            step.commands().forEach(this::dispatch);
        } catch (Throwable e) { // a stack that overflows, too: an agent that lives and does nothing loses its lease
            state = null;
            LOG.error("internal error while handling {}; the agent exits so that systemd restarts it", observation, e);
            crash.run();
        }
    }

    private void dispatch(Command command) {
        if (command.needsFlush()) {
            gate.pass(() -> carryOut(command), why -> refuse(command, why));
        } else if (command.wantsReasonFirst()) {
            gate.passAnyway(() -> carryOut(command));
        } else {
            carryOut(command);
        }
    }

    private void carryOut(Command command) {
        if (command instanceof StorageCommand c) {
            effectors.storages().accept(c);
        } else if (command instanceof PeerCommand c) {
            effectors.peers().accept(c);
        } else if (command instanceof LocalCommand c) {
            effectors.local().accept(c);
        } else if (command instanceof ReplyCommand c) {
            effectors.replies().accept(c);
        }
    }

    private void refuse(Command command, String why) {
        LOG.warn(
                "a decision was not carried out: {} command={}",
                why,
                command.getClass().getSimpleName());
        Undone.observationOf(command, why, clock.getAsLong()).ifPresent(this::offer);
        Undone.replyOf(command, why).ifPresent(effectors.replies());
    }
}
