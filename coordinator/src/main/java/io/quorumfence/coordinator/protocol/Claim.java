package io.quorumfence.coordinator.protocol;

import org.jspecify.annotations.Nullable;

/**
 * A fence claim in the cell record, as the API shows it, so that an operator can follow a host's fencing to its proof.
 *
 * @param counter the suspect's incarnation
 * @param rung the fencing method; null until the claim is proven, as is the level
 */
public record Claim(
        long token,
        String suspect,
        long counter,
        @Nullable String claimer,
        String stage,
        @Nullable String rung,
        @Nullable String level,
        String evidence) {}
