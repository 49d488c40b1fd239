package io.quorumfence.coordinator.view;

import org.jspecify.annotations.Nullable;

/**
 * What the next host failures would cost.
 *
 * @param survives how many more hosts may fail one after the other without an operator
 * @param survivesAtOnce the same for hosts that fail at the same moment
 * @param expectedMs from a power loss to the permit; null while no agent answers
 * @param limit why {@code survives} is not higher
 */
public record Failover(
        int survives, int survivesAtOnce, @Nullable Long expectedMs, long storageRoundMs, String limit) {}
