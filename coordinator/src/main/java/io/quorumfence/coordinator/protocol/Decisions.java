package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/decisions}: each list newest first. The first release has no fence requests. */
public record Decisions(
        List<Decision> decisions,
        List<OperatorAct> operators,
        @Nullable List<FenceVerdict> fenceRequests) {

    /** One verdict on a start request. */
    public record Decision(
            long seq,
            String at,
            String id,
            int round,
            @Nullable String cell,
            String vm,
            @JsonInclude(NON_NULL) @Nullable String vmName,
            String lastHost,
            String destination,
            List<String> siblings,
            String verdict,
            String reason,
            String detail,
            long tookMs,
            List<Observation> evidence,
            @JsonInclude(NON_NULL) @Nullable Permit permit) {}

    /**
     * An operator's confirmation that a host is dead, or a hold or release. These two concern the whole cell, and are
     * filed under its first host with counter 0.
     *
     * @param result taken, or the code of the refusal
     */
    public record OperatorAct(
            String at,
            String what,
            String cell,
            String host,
            long counter,
            String by,
            String why,
            String result,
            String detail) {}
}
