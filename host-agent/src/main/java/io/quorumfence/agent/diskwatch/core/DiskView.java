package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.model.VmId;
import java.util.function.Predicate;

/**
 * What {@link DiskCore} knows of the rest of the agent at one step.
 *
 * @param hasLeft whether a VM that was stopped here is known to need no place any more
 * @param commitLimitMiB what the configured memory of this host's VMs may add up to
 */
public record DiskView(DiskFacts agent, Predicate<VmId> hasLeft, long commitLimitMiB) {}
