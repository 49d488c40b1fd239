package io.quorumfence.coordinator.view;

import org.jspecify.annotations.Nullable;

/**
 * A fence claim in the cell record.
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
