package io.quorumfence.agent.fencing.core.replica;

/**
 * Why a read or a change of the record was requested. It comes back with the outcome; each component has its own kinds.
 */
public interface Pending {}
