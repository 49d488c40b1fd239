package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.replica.Pending;

/** Marks this host's request to join in the cell record, so that a refusal gets back to {@link Joining}. */
public record JoinWanted() implements Pending {}
