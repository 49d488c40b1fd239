package io.quorumfence.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is happening in one cell, most urgent first. The live page gets it as {@code status} in each {@code state}
 * event of {@code GET /v1/live}.
 *
 * @param summary the sentences to show first: the incidents' headlines and the VMs that are down apart from them, or
 *     else one such as "All 3 hosts are up, and 19 VMs are running."
 * @param incidents the failed hosts, newest first
 * @param vms the VMs that have a {@link VmCondition#code} and are not merely at risk, those that are down first; at
 *     most 200. {@code GET /v1/vms} has all VMs
 * @param hosts every host but those that were removed
 * @param alerts every alert of the cell once. Those about a host or VM are repeated in its condition. Recovery's own
 *     alerts are left out, because {@code vms} and {@code risks} say the same in more detail. So is the alert of a
 *     hold, which leads the summary
 * @param coordinators null if the answering coordinator has no list of them
 * @param recovery off, manual or restart
 */
public record CellStatus(
        String cell,
        Health verdict,
        List<String> summary,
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
