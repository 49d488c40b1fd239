package io.quorumfence.agent.core.membership;

import io.quorumfence.agent.core.replica.Pending;
import io.quorumfence.model.observation.RequestObservation;

/** An operator waits for the record that closes the quorum storages. */
public record StoragesWanted(RequestObservation.StoragesAsked asked) implements Pending {}
