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
     * @param away absent from a coordinator of an earlier release
     */
    public record CellRecovery(
            String cell,
            String mode,
            boolean current,
            List<DrainedHost> drained,
            List<PlannedVm> vms,
            @JsonInclude(NON_NULL) @Nullable List<AwayVm> away) {
        public CellRecovery(String cell, String mode, boolean current, List<DrainedHost> drained, List<PlannedVm> vms) {
            this(cell, mode, current, drained, vms, List.of());
        }
    }

    /**
     * A VM and one host that recovery has moved it away from, or that its owner has chosen.
     *
     * @param state returning, blocked or stays
     */
    public record AwayVm(String vm, String name, String host, String home, String state, String detail) {}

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

    /** {@code GET /v1/plan}: where the VMs of a host would restart, or would migrate in a drain. */
    public record LossPlan(String lose, boolean fits, List<PlannedVm> vms) {}
}
