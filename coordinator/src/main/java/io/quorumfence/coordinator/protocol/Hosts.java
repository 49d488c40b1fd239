package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/hosts}: every host with the evidence behind its state. It grows with the square of the cell's size;
 * {@link Status} does not.
 */
public record Hosts(Health verdict, List<String> warnings, List<CellHosts> cells) {

    /**
     * One cell.
     *
     * @param problems one line for each reason why the cell is not healthy
     * @param recordVersion null while no agent shows the cell record
     * @param usage as in {@link UsageReport}, without the VMs; absent where recovery is off
     */
    public record CellHosts(
            String cell,
            Health verdict,
            List<String> problems,
            Failover failover,
            RiskSummary risks,
            @Nullable Long recordVersion,
            List<Host> hosts,
            List<Claim> claims,
            List<Permit> permits,
            CellStatus status,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<UsageReport.HostLoad> usage) {}
}
