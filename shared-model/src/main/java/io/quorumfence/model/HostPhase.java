package io.quorumfence.model;

/** The phase that a host publishes of its own incarnation, by which peers tell whether it counts as alive. */
public enum HostPhase {
    /** The incarnation is not in the record yet. A fence claim on it is void, and it acknowledges nobody. */
    JOINING,
    /** The record shows the incarnation as joined. */
    JOINED,
    /** The lease has expired for good: this incarnation never renews again, and its beats never count as seen. */
    LATCHED
}
