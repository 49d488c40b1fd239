package io.quorumfence.agent.core.replica;

import io.quorumfence.model.Incarnation;

/** An incarnation, and when this process first saw it in the record as joined, ended or gone. */
public record FirstSeen(Incarnation life, long sinceNs) {}
