package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.agent.core.DiskFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * What {@link DiskCore} knows of the rest of the agent at one step.
 *
 * @param mayRestartOn false where recovery's policy keeps the VM from that host; always true under a cloud
 * @param hasLeft whether a VM that was stopped here is known to need no place any more
 * @param commitLimitMiB what the configured memory of this host's VMs may add up to
 */
public record DiskSight(
        DiskFacts agent, BiPredicate<VmId, HostId> mayRestartOn, Predicate<VmId> hasLeft, long commitLimitMiB) {}
