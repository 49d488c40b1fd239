package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmEntry;

/** Tells {@code qf recovery} whether a VM goes back to a host that it has left or that its owner chose, or why not. */
public record ReturnStatus(VmEntry entry, HostId home, State state, String detail) {
    /** Where the return stands. */
    public enum State {
        RETURNING,
        /** It is due, and something prevents it. */
        BLOCKED,
        /** It is not due. */
        STAYS
    }
}
