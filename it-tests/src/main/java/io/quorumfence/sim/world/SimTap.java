package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.step.Step;

/** Looks on; changes nothing. */
public interface SimTap {
    default void started(SimHost host, BootFacts facts) {}

    void stepped(SimHost host, Observation observation, long nowNs, Step step);
}
