package io.quorumfence.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The recovery policy that is in force for a VM. The last four fields are null from an older coordinator. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Policy(
        boolean restart,
        int priority,
        List<String> hosts,
        List<String> apart,
        int maxRestarts,
        boolean acceptRisk,
        List<String> after,
        String afterTimeout,
        String ready,
        String resetAfter,
        @Nullable List<String> together,
        @Nullable List<String> spread,
        @Nullable List<String> prefer,
        @Nullable String maintenance) {}
