package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a host and its VMs use, as the host's agent measures it. The planner weighs hosts by it, and the API shows it to
 * operators. CPU loads are smoothed over about a minute.
 *
 * @param cpuPercent 0 to 100, of all the host's CPUs
 * @param vms the running VMs that the agent could measure
 * @param serial names this measurement for a {@link RecoveryCalls.Poll}; null from an agent of 0.6
 */
public record HostUsage(
        int cpus, int cpuPercent, List<Vm> vms, @Nullable Long serial) {
    public HostUsage {
        vms = List.copyOf(vms);
    }

    public HostUsage(int cpus, int cpuPercent, List<Vm> vms) {
        this(cpus, cpuPercent, vms, null);
    }

    /**
     * One VM's process.
     *
     * @param residentMiB includes huge pages and qemu's own memory, but no swap
     * @param cpuPercent 100 is one full CPU
     */
    public record Vm(VmId vm, long residentMiB, int cpuPercent) {}
}
