package io.quorumfence.coordinator.protocol;

/** The one state of a host. */
public enum HostState implements Word {
    /** It holds a lease and takes VMs. */
    UP,
    /** Its agent has started and has not joined yet. */
    JOINING,
    /** It is back after fencing, and takes no VM until an operator releases it. */
    AWAITING_RELEASE,
    /** Its agent is not running, while the host lives. Nothing shows whether its VMs run. */
    AGENT_AWAY,
    /** Its agent does not answer this coordinator, and no peer suspects it. */
    UNREACHABLE,
    /** Its agent answers this coordinator, but a peer sees no heartbeat of it. */
    CUT_OFF,
    /** Its agent answers, and has lost its lease. */
    LEASE_LOST,
    /** Neither this coordinator nor a peer gets a sign of it. */
    SUSPECTED,
    /** A fence claim on it is open. */
    FENCING,
    /** Its VMs are proven stopped. */
    FENCED,
    /** It was shut down in order. */
    SHUT_DOWN,
    /** It was added to the cell and has never joined. */
    EXPECTED,
    /** It is up, and leaves the cell once it has no VM. */
    LEAVING,
    REMOVED;

    /** Whether its VMs have stopped or are about to. */
    public boolean hasFailed() {
        return this == LEASE_LOST || this == SUSPECTED || this == FENCING || this == FENCED || this == SHUT_DOWN;
    }

    /** Whether the state makes the cell degraded. */
    public boolean isProblem() {
        return this != UP && this != EXPECTED && this != LEAVING && this != REMOVED;
    }
}
