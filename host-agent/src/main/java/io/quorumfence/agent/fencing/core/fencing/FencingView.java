package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;

/** What joining, leaving and refused starts need to know of this host's fencing of others, without changing it. */
public interface FencingView {
    /** Whether this host works on no suspect. */
    boolean isIdle();

    /** False while a power-off from before the last boot may still be on its way. */
    boolean allowsJoin(CellRecord record, long nowNs);

    /** Text to append to a refused start when the VM's last host is being fenced; otherwise empty. */
    String retryAdvice(VmId vm, long nowNs);
}
