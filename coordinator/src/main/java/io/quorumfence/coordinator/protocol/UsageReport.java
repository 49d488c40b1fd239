package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/usage}: the memory and CPU that hosts and VMs use. */
public record UsageReport(List<CellUsage> cells) {
    /** @param hosts those whose agents have reported lately; none where recovery is off */
    public record CellUsage(String cell, List<HostLoad> hosts) {}

    /**
     * One host. The CPU figures are absent before the first measurement.
     *
     * @param configuredMiB of its running VMs
     * @param cpuPercent of all its CPUs, smoothed over about a minute
     * @param away the UUIDs of the VMs that recovery has moved away from it, and that are not on their way back
     * @param vms its running VMs, the largest first; absent unless the request asks for them
     */
    @JsonInclude(NON_NULL)
    public record HostLoad(
            String host,
            long totalMiB,
            long availableMiB,
            long configuredMiB,
            @Nullable Integer cpus,
            @Nullable Integer cpuPercent,
            List<String> away,
            @Nullable List<VmLoad> vms) {}

    /**
     * One running VM. What it uses is absent until its agent has measured that.
     *
     * @param cpuPercent 100 is one full CPU
     */
    @JsonInclude(NON_NULL)
    public record VmLoad(
            String vm,
            long memoryMiB,
            @Nullable Long residentMiB,
            @Nullable Integer cpuPercent) {}
}
