package io.quorumfence.coordinator.gate.core;

import io.quorumfence.wire.api.RecordMessage.ClaimView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The verdict on a fence request. */
public sealed interface FenceAnswer {
    /**
     * ALLOW.
     *
     * @param method how it was proven
     * @param claim the proven claim; null when the host itself reported that the VM is not there
     */
    record Gone(String method, @Nullable ClaimView claim, List<Evidence> evidence) implements FenceAnswer {
        public Gone {
            evidence = List.copyOf(evidence);
        }
    }

    /** REFUSE or PENDING, with the reason codes of a start request. */
    record Unproven(Verdict verdict) implements FenceAnswer {}
}
