package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.host.ForcedEnds;
import io.quorumfence.agent.recovery.host.HostResources;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostId;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the adapters around the recovery core share.
 *
 * @param cell does not block
 * @param threads gives each task a thread
 */
record Host(
        HostId self,
        UUID bootId,
        Replica replica,
        Hypervisor hypervisor,
        HostResources resources,
        ForcedEnds forced,
        OwnPermits permits,
        Supplier<Scan.Cell> cell,
        Executor threads) {}
