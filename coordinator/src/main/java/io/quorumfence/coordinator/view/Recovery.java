package io.quorumfence.coordinator.view;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/recovery}. */
public record Recovery(List<CellRecovery> cells) {

    /**
     * Recovery in one cell.
     *
     * @param mode off, manual or restart
     * @param current false while the planner waits for the agents
     */
    public record CellRecovery(
            String cell, String mode, boolean current, List<DrainedHost> drained, List<PlannedVm> vms) {}

    /**
     * A host that is kept out of placement.
     *
     * @param shutOff names of the shut-off VMs that stay behind; absent until the host's agent has listed them
     */
    public record DrainedHost(
            String host,
            String by,
            String why,
            @JsonInclude(NON_NULL) @Nullable List<String> shutOff) {}

    /** {@code GET /v1/plan}: where the VMs of a host would restart. */
    public record LossPlan(String lose, boolean fits, List<PlannedVm> vms) {}
}
