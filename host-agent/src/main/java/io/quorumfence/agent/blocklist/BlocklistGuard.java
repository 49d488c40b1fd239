package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.blocklist.core.AgentSight;
import io.quorumfence.agent.blocklist.core.BlocklistCore;
import io.quorumfence.agent.blocklist.core.BlocklistInput;
import io.quorumfence.agent.core.AgentFacts;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.agent.effect.local.HookDisks;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The guard as the agent wires it. Unconfigured, it passes everything and starts no thread. Never blocks. */
public final class BlocklistGuard {
    private static final Logger LOG = LoggerFactory.getLogger(BlocklistGuard.class);
    private static final Duration OUTLOOK = Duration.ofSeconds(20);

    private final Consumer<Observation> inbox;
    private final Supplier<AgentState> agent;
    private final boolean provesEarly;
    private volatile String outlook = "";
    private final Optional<BlocklistLoop> loop;

    private volatile @Nullable Consumer<ReplyCommand> callers;

    public BlocklistGuard(
            AgentConfig config,
            Supplier<AgentState> agent,
            Consumer<Observation> inbox,
            LongSupplier nowNs,
            Consumer<DeliverAlert> alerts) {
        this.inbox = inbox;
        this.agent = agent;
        provesEarly = config.blocklisting()
                .filter(AgentConfig.Blocklisting::earlyProof)
                .isPresent();
        HostId self = config.cell().host();
        loop = config.blocklisting()
                .filter(settings -> !config.cell().reaction().shadow())
                .map(settings -> {
                    Blocklist ceph =
                            new CephBlocklist(settings, settings.hosts().getOrDefault(self, List.of()));
                    BlocklistCalls calls = new BlocklistCalls(ceph, settings.hosts(), nowNs);
                    return new BlocklistLoop(
                            new BlocklistCore(
                                    self,
                                    calls.hosts(),
                                    settings.timeout(),
                                    new BlocklistCore.Options(settings.earlyProof(), settings.markOsdsDown()),
                                    nowNs.getAsLong()),
                            calls,
                            new CephQueries(settings, self, nowNs)::run,
                            () -> AgentSight.of(agent.get()),
                            nowNs,
                            new BlocklistLoop.Outlets(inbox, this::answer, alerts));
                });
    }

    /** The inbox for everything that asks for permits and starts. */
    public void request(Observation asked) {
        if (loop.isPresent() && BlocklistCore.concerns(asked)) {
            loop.get().take(new BlocklistInput.Asked(asked));
        } else {
            inbox.accept(asked);
        }
    }

    /** Wires the core's replies to the callers; call it once. */
    public Consumer<ReplyCommand> before(Consumer<ReplyCommand> callers) {
        if (loop.isEmpty()) {
            return callers;
        }
        this.callers = callers;
        BlocklistLoop guard = loop.get();
        return reply -> guard.take(new BlocklistInput.Replied(reply));
    }

    public void start() {
        loop.ifPresent(BlocklistLoop::start);
        loop.filter(any -> provesEarly).ifPresent(guard -> guard.repeat(this::logOutlook, OUTLOOK));
    }

    private void logOutlook() {
        String now = AgentFacts.blocklistObstacle(agent.get())
                .map(why -> "cannot prove this host's VMs gone before its watchdog deadline: " + why)
                .orElse("can prove this host's VMs gone when its lease ends");
        if (!now.equals(outlook)) {
            outlook = now;
            LOG.info("Ceph's blocklist {}.", now);
        }
    }

    /** Shows the guard the definition of each VM that the hook asks for. */
    public HookDisks watching(HookDisks disks) {
        return loop.<HookDisks>map(guard -> new DescribedStarts(disks, guard::take))
                .orElse(disks);
    }

    /** The alert that stands, if any. */
    public Optional<DeliverAlert> alert() {
        return loop.flatMap(BlocklistLoop::alert);
    }

    private void answer(ReplyCommand reply) {
        Objects.requireNonNull(callers, "replies are wired before the first request")
                .accept(reply);
    }
}
