package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.agent.core.DiskFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.function.BiPredicate;

/**
 * What {@link DiskCore} knows of the rest of the agent at one step.
 *
 * @param mayRestartOn false where recovery's policy keeps the VM from that host; always true under a cloud
 */
public record DiskSight(DiskFacts agent, BiPredicate<VmId, HostId> mayRestartOn) {}
