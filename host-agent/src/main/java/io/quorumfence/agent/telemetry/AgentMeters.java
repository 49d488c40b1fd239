package io.quorumfence.agent.telemetry;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.agent.fencing.AgentLoop;
import io.quorumfence.agent.fencing.local.KeeperPort;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.Version;
import java.util.List;
import java.util.function.LongSupplier;

/** The agent's own gauges; each reads the newest state when it is scraped, so nothing is counted on the loop. */
public final class AgentMeters {
    private AgentMeters() {}

    public static void bind(MeterRegistry meters, AgentLoop loop, List<StorageId> storages, LongSupplier clock) {
        Gauge.builder(
                        "quorumfence.lease.remaining.seconds",
                        loop,
                        l -> l.view().lease().remainingSeconds(clock.getAsLong()))
                .description("remaining time of this host's lease, 0 without a lease")
                .register(meters);
        Gauge.builder("quorumfence.build.info", () -> 1)
                .description("always 1; the label names the release")
                .tag("version", Version.NUMBER)
                .register(meters);
        Gauge.builder(
                        "quorumfence.lease.used.ratio",
                        loop,
                        l -> l.view().lease().used(clock.getAsLong()))
                .description("used share of the lease; at 1 the host fences itself")
                .register(meters);
        Gauge.builder("quorumfence.armed", loop, l -> l.view().lease().isArmed() ? 1 : 0)
                .description("1 while the watchdog is armed and both majorities know it")
                .register(meters);
        Gauge.builder("quorumfence.suspects", loop, l -> l.view().suspects().size())
                .description("hosts that this host suspects")
                .register(meters);
        Gauge.builder("quorumfence.record.version", loop, l -> l.view().recordVersion())
                .description("newest version of the cell record that this host knows")
                .register(meters);
        Gauge.builder("quorumfence.loop.delay.worst.seconds", loop, AgentLoop::takeWorstDelaySeconds)
                .description("worst delay of the agent's event loop since the last scrape")
                .register(meters);
        bindStorages(meters, loop, storages, clock);
    }

    public static void bindWatchdog(MeterRegistry meters, AgentLoop loop, KeeperPort keeper) {
        Gauge.builder("quorumfence.watchdog.open", loop, l -> l.view().own().isWatchdogOpen() ? 1 : 0)
                .description("1 while the keeper runs and its watchdog is open; at 0 this host cannot fence itself")
                .register(meters);
        Gauge.builder(
                        "quorumfence.watchdog.timeout.seconds",
                        keeper,
                        k -> k.words().watchdogMs() / 1e3)
                .description("actual timeout of the watchdog")
                .register(meters);
        Gauge.builder("quorumfence.watchdog.nowayout", keeper, k -> k.report().nowayout() ? 1 : 0)
                .description("1 if the watchdog cannot be switched off")
                .register(meters);
        Gauge.builder("quorumfence.watchdog.last.reset", keeper, k -> k.report().lastResetByWatchdog() ? 1 : 0)
                .description("1 if the watchdog caused the last reboot")
                .register(meters);
        Gauge.builder("quorumfence.keeper.gap.worst.seconds", keeper, KeeperPort::worstGapSeconds)
                .description("longest time between two ticks of the keeper")
                .register(meters);
    }

    private static void bindStorages(
            MeterRegistry meters, AgentLoop loop, List<StorageId> storages, LongSupplier clock) {
        for (StorageId storage : storages) {
            Gauge.builder(
                            "quorumfence.storage.age.seconds",
                            loop,
                            l -> l.view().storage(storage).ageSeconds(clock.getAsLong()))
                    .description("age of the last good answer of a quorum storage")
                    .tag("storage", storage.value())
                    .register(meters);
            Gauge.builder(
                            "quorumfence.storage.latency.seconds",
                            loop,
                            l -> l.view().storage(storage).latencyNs() / 1e9)
                    .description("duration of the last finished operation")
                    .tag("storage", storage.value())
                    .register(meters);
        }
    }
}
