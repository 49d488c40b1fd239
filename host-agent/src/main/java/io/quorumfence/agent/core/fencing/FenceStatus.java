package io.quorumfence.agent.core.fencing;

import io.quorumfence.wire.api.StatusMessage;
import org.jspecify.annotations.Nullable;

/** How another host could be fenced, and how far that has come. */
public record FenceStatus(
        StatusMessage.@Nullable TimeRung timeProof,
        boolean hasSsh,
        StatusMessage.@Nullable Work work,
        @Nullable String lastRefusal) {}
