package io.quorumfence.agent.ceph;

import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistCore;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.ceph.core.FencingSummary;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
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
    private final Supplier<FencingSummary> agent;
    private final LongSupplier nowNs;
    private final Outlets outlets;
    /** One thread for the call under way, and one for each kind of query. */
    private final Executor threads = Threads.queueing("blocklist", 3);

    /** None of them may block. */
    record Outlets(Consumer<Observation> inbox, Consumer<ReplyCommand> callers, Consumer<DeliverAlert> alerts) {}

    BlocklistLoop(
            BlocklistCore core,
            BlocklistCalls calls,
            Function<BlocklistCommand.Query, BlocklistInput> queries,
            Supplier<FencingSummary> agent,
            LongSupplier nowNs,
            Outlets outlets) {
        this.core = core;
        this.calls = calls;
        this.queries = queries;
        this.agent = agent;
        this.nowNs = nowNs;
        this.outlets = outlets;
    }

    void start() {
        Periodic.every("blocklist", BlocklistCore.TICK, () -> take(new BlocklistInput.Ticked()))
                .runNow();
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
