package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.List;

/**
 * What a host and its VMs use, as the host's agent measures it. The planner weighs hosts by it, and the API shows it to
 * operators. CPU loads are smoothed over about a minute.
 *
 * @param cpuPercent 0 to 100, of all the host's CPUs
 * @param vms the running VMs that the agent could measure
 */
public record HostUsage(int cpus, int cpuPercent, List<Vm> vms) {
    public HostUsage {
        vms = List.copyOf(vms);
    }

    /**
     * One VM's process.
     *
     * @param residentMiB includes huge pages and qemu's own memory, but no swap
     * @param cpuPercent 100 is one full CPU
     */
    public record Vm(VmId vm, long residentMiB, int cpuPercent) {}
}
