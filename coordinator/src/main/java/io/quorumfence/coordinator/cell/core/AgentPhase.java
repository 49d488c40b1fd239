package io.quorumfence.coordinator.cell.core;

/** How far a host has joined the cell, by an agent's word. The gate allows starts only on a host that has joined. */
public enum AgentPhase {
    STARTING,
    JOINING,
    JOINED,
    /** The lease ended; messages of this incarnation never count as a sign that its VMs may run. */
    LATCHED;

    /** Whether the incarnation is on its way into the record and cannot answer for its VMs yet. */
    public boolean isArriving() {
        return this == STARTING || this == JOINING;
    }
}
