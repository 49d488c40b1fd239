package io.quorumfence.model.observation;

/** Anything that the adapters tell the agent's fencing core. The journal keeps them for a replay. */
public sealed interface Observation
        permits StorageObservation, PeerObservation, LocalObservation, RequestObservation, EffectObservation {}
