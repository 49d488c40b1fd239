package io.quorumfence.agent.shell;

import io.quorumfence.agent.core.AgentCore;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.StandInSpoke;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.step.Core;
import io.quorumfence.step.Step;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One inbox, one owner, one step. {@link #offer} is for any thread; everything else runs on one event loop, and nothing
 * here blocks. A step that throws is a bug, and has issued nothing: the process then ends as if it had crashed just
 * before it, and its supervisor begins the next one (decision 0199).
 */
public final class AgentLoop {
    private static final Logger LOG = LoggerFactory.getLogger(AgentLoop.class);
    /** No tick for so long: this process was paused. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** So long the inbox may keep the timers waiting. */
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final Observation TICK = new LocalObservation.Ticked();

    private final Vertx vertx;
    private final Context context;
    private final LongSupplier clock;
    private final EventLog log;
    private final FlushGate gate;
    private final Core<AgentState> core = new AgentCore();
    private final Queue<Observation> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile AgentState state;
    private volatile long worstDelayNs;
    private volatile long movedNs;
    private volatile long awakeNs;
    private long lastTickNs = Long.MIN_VALUE;
    private final Effectors effectors;
    private final Runnable crash;
    private final Supplier<Optional<StandInSpoke>> standIn;

    /** @param standIn what the stand-in has noted since the last call; must not block */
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

    /** The newest state; a reader on any thread may keep it. */
    public AgentState state() {
        return state;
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
        try {
            // Before the step: what a core fails on is what a replay needs most.
            if (observation == TICK) {
                log.ticked(nowNs);
            } else {
                log.observed(observation, nowNs);
            }
            Step<AgentState> step = core.step(state, observation, nowNs);
            state = step.next();
            if (movedNs > 0 && nowNs - movedNs > PAUSE_NS) {
                awakeNs = nowNs;
            }
            movedNs = nowNs;

            gate.append(step.events(), nowNs);
            log.reached(step.next(), nowNs);
            step.commands().forEach(this::dispatch);
        } catch (Throwable e) { // a stack that overflows, too: an agent that lives and does nothing loses its lease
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
