package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/recovery}: what the planner does, for {@code qf recovery} and the commands that wait for a drain. */
public record Recovery(List<CellRecovery> cells) {

    /**
     * Recovery in one cell.
     *
     * @param mode off, manual or restart
     * @param current false while the planner waits for the agents
     * @param storages one for each host and each storage that runs on it
     */
    public record CellRecovery(
            String cell,
            String mode,
            boolean current,
            List<DrainedHost> drained,
            List<PlannedVm> vms,
            List<AwayVm> away,
            List<MigrationProgress> migrations,
            List<StorageAnswer> storages) {}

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
     * @param estimate for the VMs that are still to leave; absent if there are none
     */
    public record DrainedHost(
            String host,
            String by,
            String why,
            @JsonInclude(NON_NULL) @Nullable List<String> shutOff,
            @JsonInclude(NON_NULL) @Nullable Estimate estimate) {}

    /**
     * How long migrations from one host take if their guests are idle.
     *
     * @param bytes the memory that is still to be sent
     * @param basis where the rate comes from: measured, link or assumed
     */
    public record Estimate(long durationMs, long bytes, long bytesPerSecond, String basis) {}

    /**
     * {@code GET /v1/plan}: where the VMs of a host would restart, or would migrate in a drain.
     *
     * @param fits false also if a storage cannot do without the host
     * @param estimate absent unless VMs would migrate
     * @param storages those that run on the host; absent if none does
     */
    public record LossPlan(
            String lose,
            boolean fits,
            List<PlannedVm> vms,
            @JsonInclude(NON_NULL) @Nullable Estimate estimate,
            @JsonInclude(NON_NULL) @Nullable List<StorageAnswer> storages) {}
}
