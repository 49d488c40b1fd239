package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.model.observation.RequestObservation;

/** Keeps an operator's request to close the quorum storages, so that it is answered once the record has decided. */
public record StoragesWanted(RequestObservation.StoragesAsked asked) implements Pending {}
