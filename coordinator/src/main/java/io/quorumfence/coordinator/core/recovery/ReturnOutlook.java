package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmEntry;

/** Whether a VM goes back to one host that it has left, or to the host that its owner has chosen. */
public record ReturnOutlook(VmEntry entry, HostId home, State state, String detail) {
    /** Where the return stands. */
    public enum State {
        RETURNING,
        /** It is due, and something prevents it. */
        BLOCKED,
        /** It is not due. */
        STAYS
    }
}
