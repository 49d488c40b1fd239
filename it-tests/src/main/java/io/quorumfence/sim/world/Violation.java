package io.quorumfence.sim.world;

/** One broken promise: the invariant's short name and what was seen. */
public record Violation(String invariant, String what) {}
