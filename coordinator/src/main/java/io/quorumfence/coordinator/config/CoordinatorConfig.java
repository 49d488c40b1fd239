package io.quorumfence.coordinator.config;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.cell.core.GatePolicy.Throttle;
import io.quorumfence.model.CellId;
import io.quorumfence.receiver.Receiver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the coordinator runs with; checked before it got here.
 *
 * @param cells the agents of each cell, in configured order
 * @param history the database file
 * @param siblingsRequired cells that answer only requests with vetted siblings
 * @param permitTtl hint for the destination how long a permit is worth redeeming
 */
public record CoordinatorConfig(
        Listen listen,
        Map<CellId, List<AgentAddress>> cells,
        Set<CellId> siblingsRequired,
        TlsFiles tls,
        Path history,
        Duration permitTtl,
        Throttle throttle,
        Polling polling,
        AgentLimits limits,
        AccessConfig access,
        Map<CellId, RecoverySettings> recovery,
        Map<CellId, CloudStackSettings> cloudStack,
        Map<CellId, List<Receiver>> receivers) {
    public CoordinatorConfig {
        siblingsRequired = Set.copyOf(siblingsRequired);
    }

    /** Where the API listens. */
    public record Listen(String address, int port) {
        public boolean isLoopback() {
            return address.startsWith("127.") || address.equals("::1") || address.equals("localhost");
        }
    }

    /** How often the agents are polled. */
    public record Polling(Duration rest, Duration busy) {}
}
