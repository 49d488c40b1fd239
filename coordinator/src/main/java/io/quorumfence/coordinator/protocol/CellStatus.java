package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is happening in one cell, most urgent first. The live page gets it as {@code status} in each {@code state}
 * event of {@code GET /v1/live}.
 *
 * @param verdict follows from the severity of the first finding
 * @param headline the text of the first finding, or without one "All 3 hosts are up. 19 VMs are running."
 * @param nextStep that of the first finding; empty if there is nothing to do
 * @param findings all that is wrong or planned, the most harmful first
 * @param summary the headline, then the other findings about incidents, VMs and planned work, and without an incident
 *     how many hosts and VMs run
 * @param outlook {@code failover} in words
 * @param incidents the failed hosts, newest first
 * @param vms the VMs that have a {@link VmCondition#code} and are not merely at risk, those that are down first; at
 *     most 200. {@code GET /v1/vms} has all VMs
 * @param hosts every host but those that were removed
 * @param alerts every alert of the cell once. Those about a host or VM are repeated in its condition. Recovery's own
 *     alerts are left out, because {@code vms} and {@code risks} say the same in more detail. So is the alert of a
 *     hold, which is a finding
 * @param coordinators null if the answering coordinator has no list of them
 * @param recovery off, manual or restart
 */
public record CellStatus(
        String cell,
        Health verdict,
        String headline,
        String nextStep,
        List<Finding> findings,
        List<String> summary,
        String outlook,
        List<Incident> incidents,
        VmCounts vmCounts,
        List<VmCondition> vms,
        List<HostCondition> hosts,
        List<Alert> alerts,
        Failover failover,
        RiskSummary risks,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CoordinatorCount coordinators,
        String recovery,
        List<MigrationProgress> migrations) {}
