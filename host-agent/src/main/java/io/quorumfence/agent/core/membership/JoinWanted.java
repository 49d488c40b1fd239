package io.quorumfence.agent.core.membership;

import io.quorumfence.agent.core.replica.Pending;

/** This host asked the record to join. */
public record JoinWanted() implements Pending {}
