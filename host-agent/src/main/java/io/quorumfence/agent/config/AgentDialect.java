package io.quorumfence.agent.config;

import io.quorumfence.yaml.Dialect;
import java.util.Map;

/** How agent.yaml is read. An empty value is refused: a forgotten {@code mode:} must not mean enforce. */
final class AgentDialect {
    /** Keys that a reader of other tools' or older papers expects, and what stands in their place. */
    private static final Map<String, String> RETIRED = Map.ofEntries(
            Map.entry("nodes", "members"),
            Map.entry("hosts", "members"),
            Map.entry("quorum", "storages"),
            Map.entry("disks", "storages"),
            Map.entry("name", "cell"),
            Map.entry("heartbeat", "deadlines.beat"),
            Map.entry("interval", "deadlines.beat"),
            Map.entry("timeout", "deadlines.suspect"),
            Map.entry("fencing", "selfFence"),
            Map.entry("clockDrift", "rho"),
            Map.entry("deadlines.heartbeat", "deadlines.beat"),
            Map.entry("deadlines.lease", "deadlines.self"),
            Map.entry("deadlines.flight", "flight"),
            Map.entry("selfFence.timeout", "deadlines.act"),
            Map.entry("selfFence.graceful", "deadlines.act"),
            Map.entry("watchdog.timeout", "deadlines.watchdog"),
            Map.entry("watchdog.path", "watchdog.device"),
            Map.entry("driver", "libvirt.driver"),
            Map.entry("shadow", "mode"),
            Map.entry("reaction", "selfFence.reaction"),
            Map.entry("cooldown", "selfFence.cooldown"),
            Map.entry("webhook", "alerts.webhook"));

    static final Dialect DIALECT = new Dialect(RETIRED, false);

    private AgentDialect() {}
}
