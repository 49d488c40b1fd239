package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.wire.api.StatusMessage;
import org.jspecify.annotations.Nullable;

/** Tells operators, in the agent's status, how another host could be fenced and how far that has come. */
public record FenceStatus(
        StatusMessage.@Nullable TimeMethod timeProof,
        boolean hasSsh,
        StatusMessage.@Nullable Work work,
        @Nullable String lastRefusal) {}
