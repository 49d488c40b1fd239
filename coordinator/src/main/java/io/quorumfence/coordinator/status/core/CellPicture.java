package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Severity;
import io.quorumfence.model.message.VmNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One cell at one moment. Status, explanations, the live page, metrics and events all show this.
 *
 * @param hosts also those that were removed
 * @param vms all that are not stopped, by host and name
 * @param plannedStops the VMs that are down because they, their host or the cell was shut down in order
 * @param shutdown what the status says of a shutdown of the cell that is under way or still binds; else empty
 */
public record CellPicture(
        CellView view,
        CellStatus status,
        Map<HostId, HostCondition> hosts,
        Map<VmId, VmCondition> vms,
        VmNames names,
        Set<String> plannedStops,
        Optional<String> shutdown) {
    /** One line for each reason why the cell is not healthy, the worst first. */
    public List<String> problems() {
        return status.findings().stream()
                .filter(finding -> finding.severity() != Severity.INFO)
                .map(finding -> finding.text() + (Harm.isAlert(finding) ? " [" + finding.code() + "]" : ""))
                .toList();
    }
}
