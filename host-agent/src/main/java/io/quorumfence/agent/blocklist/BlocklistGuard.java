package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The guard as the agent wires it. Unconfigured, it passes everything and starts no thread. Never blocks. */
public final class BlocklistGuard {
    private static final long TICK_MS = 100;

    private final Consumer<Observation> inbox;
    private final AgentHost host;
    private final Optional<BlocklistWatch> watch;
    /** One thread checks the blocklist, the other looks at held requests. */
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2, task -> {
        Thread thread = new Thread(task, "blocklist");
        thread.setDaemon(true);
        return thread;
    });

    private volatile @Nullable BlocklistGate gate;

    public BlocklistGuard(
            AgentConfig config,
            Supplier<AgentState> agent,
            Consumer<Observation> inbox,
            LongSupplier nowNs,
            Consumer<DeliverAlert> alerts) {
        this.inbox = inbox;
        host = new AgentHost(agent, inbox, nowNs);
        HostId self = config.cell().host();
        watch = config.blocklisting()
                .filter(settings -> !config.cell().reaction().shadow())
                .map(settings -> {
                    Blocklist ceph =
                            new CephBlocklist(settings, settings.hosts().getOrDefault(self, List.of()));
                    BlocklistCheck check = new BlocklistCheck(self, settings.hosts(), settings.timeout(), ceph, host);
                    return new BlocklistWatch(self, check, host, alerts);
                });
    }

    /** The inbox for everything that asks for permits and starts. */
    public void request(Observation asked) {
        if (watch.isEmpty()) {
            inbox.accept(asked);
        } else {
            Objects.requireNonNull(gate, "replies are wired before the first request")
                    .request(asked);
        }
    }

    /** Wires the core's replies to the callers; call it once. */
    public Consumer<ReplyCommand> before(Consumer<ReplyCommand> callers) {
        if (watch.isEmpty()) {
            return callers;
        }
        BlocklistGate wired = new BlocklistGate(watch.get(), host, this::later, inbox, callers);
        gate = wired;
        return host.before(wired::reply);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a tick reports its failures as findings
    public void start() {
        watch.ifPresent(it -> threads.scheduleWithFixedDelay(it::tick, 0, TICK_MS, TimeUnit.MILLISECONDS));
    }

    /** The alert that stands, if any. */
    public Optional<DeliverAlert> alert() {
        return watch.flatMap(BlocklistWatch::alert);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a caller that gets no answer is refused at its deadline
    private void later(Runnable task) {
        threads.schedule(task, TICK_MS, TimeUnit.MILLISECONDS);
    }
}
