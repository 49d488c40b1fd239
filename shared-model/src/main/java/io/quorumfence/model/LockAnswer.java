package io.quorumfence.model;

/** The answer of the fencing lock, which only keeps peers from fencing the same host; safety never rests on it. */
public enum LockAnswer {
    ACQUIRED,
    HELD_ELSEWHERE,
    /** No cluster, or no answer in time: the agent goes on, and the fence claim in the record decides. */
    UNAVAILABLE
}
