package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.model.Incarnation;

/** When this process first saw an incarnation as joined, ended or gone in the record. Fencing's waits count from it. */
public record FirstSeen(Incarnation incarnation, long sinceNs) {}
