package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.blocklist.core.AgentSight;
import io.quorumfence.agent.blocklist.core.BlocklistCommand;
import io.quorumfence.agent.blocklist.core.BlocklistCore;
import io.quorumfence.agent.blocklist.core.BlocklistInput;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps the guard's core on the thread that brings an input. The monitor covers the step, never a command. */
final class BlocklistLoop {
    private static final Logger LOG = LoggerFactory.getLogger(BlocklistLoop.class);

    private final BlocklistCore core;
    private final BlocklistCalls calls;
    private final Function<BlocklistCommand.Query, BlocklistInput> queries;
    private final Supplier<AgentSight> agent;
    private final LongSupplier nowNs;
    private final Outlets outlets;
    /** One thread for ticks, one for the call under way, and one for each kind of query. */
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(4, task -> Threads.daemon("blocklist", task));

    /** None of them may block. */
    record Outlets(Consumer<Observation> inbox, Consumer<ReplyCommand> callers, Consumer<DeliverAlert> alerts) {}

    BlocklistLoop(
            BlocklistCore core,
            BlocklistCalls calls,
            Function<BlocklistCommand.Query, BlocklistInput> queries,
            Supplier<AgentSight> agent,
            LongSupplier nowNs,
            Outlets outlets) {
        this.core = core;
        this.calls = calls;
        this.queries = queries;
        this.agent = agent;
        this.nowNs = nowNs;
        this.outlets = outlets;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // take() logs what it fails on
    void start() {
        threads.scheduleWithFixedDelay(
                () -> take(new BlocklistInput.Ticked()), 0, BlocklistCore.TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs a task that does not block, again and again. */
    @SuppressWarnings("FutureReturnValueIgnored") // it only logs
    void repeat(Runnable task, Duration pause) {
        threads.scheduleWithFixedDelay(task, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A fault here withholds starts, and must not reach the agent's loop, which renews the lease. */
    void take(BlocklistInput input) {
        try {
            step(input).forEach(this::carryOut);
        } catch (RuntimeException e) {
            LOG.error("blocklist: the guard failed input={}", input.getClass().getSimpleName(), e);
        }
    }

    synchronized Optional<DeliverAlert> alert() {
        return core.alert();
    }

    private synchronized List<BlocklistCommand> step(BlocklistInput input) {
        return core.step(input, agent.get(), nowNs.getAsLong());
    }

    private void carryOut(BlocklistCommand command) {
        if (command instanceof BlocklistCommand.AskCore ask) {
            outlets.inbox().accept(ask.request());
        } else if (command instanceof BlocklistCommand.PassReply pass) {
            outlets.callers().accept(pass.reply());
        } else if (command instanceof BlocklistCommand.Refuse refuse) {
            ReplyCommand.ReplyRefused no = refuse.refusal();
            LOG.warn("blocklist: refused code={} detail={}", no.code(), no.detail());
            outlets.callers().accept(no);
        } else if (command instanceof BlocklistCommand.Alert alert) {
            outlets.alerts().accept(alert.alert());
        } else if (command instanceof BlocklistCommand.Call call) {
            threads.execute(() -> take(calls.run(call)));
        } else if (command instanceof BlocklistCommand.Query query) {
            threads.execute(() -> take(queries.apply(query)));
        }
    }
}
