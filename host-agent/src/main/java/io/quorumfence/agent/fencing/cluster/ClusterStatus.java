package io.quorumfence.agent.fencing.cluster;

/**
 * Tells operators, in the agent's status, whether this host has joined the cluster that provides the fencing lock.
 *
 * @param members hosts in this side of the cluster, this one included; 0 unless joined
 */
public record ClusterStatus(State state, int members) {
    /** Whether this host takes part. */
    public enum State {
        OFF,
        JOINING,
        JOINED
    }
}
