package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What the next host failures would cost.
 *
 * @param survives how many more hosts may fail one after the other without an operator
 * @param survivesAtOnce the same for hosts that fail at the same moment
 * @param expectedMs from a power loss to the permit; null while no agent answers
 * @param limit why {@code survives} is not higher
 * @param suspendedForMs until the last host's hold ends; absent without a hold
 * @param imageLockMs from a power loss until NFS frees the host's image locks; absent unless that is after the permit
 * @param guestShutdownMs the part of {@code expectedMs} in which guests may shut down; absent without graceful-reboot
 */
public record Failover(
        int survives,
        int survivesAtOnce,
        @Nullable Long expectedMs,
        long storageRoundMs,
        String limit,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long suspendedForMs,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long imageLockMs,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long guestShutdownMs) {}
