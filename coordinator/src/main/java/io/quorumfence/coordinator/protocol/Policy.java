package io.quorumfence.coordinator.protocol;

import java.util.List;

/** The recovery policy that is in force for a VM. */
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
        List<String> together,
        List<String> spread,
        List<String> prefer,
        String maintenance) {}
