package io.quorumfence.agent.ceph;

import io.quorumfence.agent.ceph.core.BlocklistCore;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.ceph.core.FencingSummary;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.fencing.AgentLoop;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.host.Periodic;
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

/**
 * Builds the blocklist guard, which holds back permits and starts until Ceph rejects the writes of fenced hosts. If it
 * is not configured, it passes everything and starts no thread. Never blocks.
 */
public final class BlocklistGuard {
    private static final Logger LOG = LoggerFactory.getLogger(BlocklistGuard.class);
    private static final Duration STATUS = Duration.ofSeconds(20);

    private final Consumer<Observation> inbox;
    private final Supplier<AgentLoop> agent;
    private final boolean provesEarly;
    private volatile String status = "";
    private final Optional<BlocklistLoop> loop;

    private volatile @Nullable Consumer<ReplyCommand> callers;

    public BlocklistGuard(
            AgentConfig config,
            Supplier<AgentLoop> agent,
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
                            () -> FencingSummary.of(agent.get().view()),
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
        loop.filter(any -> provesEarly)
                .ifPresent(any ->
                        Periodic.every("blocklist", STATUS, this::logStatus).runAfter(STATUS));
    }

    private void logStatus() {
        String now = agent.get()
                .verdicts()
                .blocklistObstacle()
                .map(why -> "cannot prove this host's VMs gone before its watchdog deadline: " + why)
                .orElse("can prove this host's VMs gone when its lease ends");
        if (!now.equals(status)) {
            status = now;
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
