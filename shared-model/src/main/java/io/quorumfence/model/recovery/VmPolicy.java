package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one VM is recovered. A null field is not set at this level: the operator's policy overrides the libvirt metadata,
 * which overrides the default.
 *
 * @param hosts where the VM may be placed; empty for any host
 * @param apart keep-apart groups: two VMs of one group are never placed on one host
 * @param maxRestarts how many crashes in a row are followed by a restart
 * @param acceptRisk raise no alert when the VM would not come back after the loss of its host
 */
public record VmPolicy(
        @Nullable Boolean restart,
        @Nullable Integer priority,
        @Nullable List<HostId> hosts,
        @Nullable List<String> apart,
        @Nullable Integer maxRestarts,
        @Nullable Boolean acceptRisk) {
    public static final VmPolicy UNSET = new VmPolicy(null, null, null, null, null);

    private static final int LIMIT = 1_000;
    private static final int DEFAULT_RESTARTS = 3;

    public VmPolicy {
        if (priority != null && (priority < -LIMIT || priority > LIMIT)) {
            throw new IllegalArgumentException("priority must be from -1000 to 1000, not " + priority);
        }
        if (maxRestarts != null && (maxRestarts < 0 || maxRestarts > LIMIT)) {
            throw new IllegalArgumentException("maxRestarts must be from 0 to 1000, not " + maxRestarts);
        }
        if (apart != null && !apart.stream().allMatch(group -> group.matches("[^,\\s\\p{Cntrl}]{1,64}"))) {
            throw new IllegalArgumentException("apart: a group name has 1 to 64 characters and no blank or comma");
        }
        hosts = hosts == null ? null : List.copyOf(hosts);
        apart = apart == null ? null : List.copyOf(apart);
    }

    public VmPolicy(
            @Nullable Boolean restart,
            @Nullable Integer priority,
            @Nullable List<HostId> hosts,
            @Nullable List<String> apart,
            @Nullable Integer maxRestarts) {
        this(restart, priority, hosts, apart, maxRestarts, null);
    }

    /** This policy, with its unset fields taken from the other one. */
    public VmPolicy over(VmPolicy base) {
        return new VmPolicy(
                restart == null ? base.restart : restart,
                priority == null ? base.priority : priority,
                hosts == null ? base.hosts : hosts,
                apart == null ? base.apart : apart,
                maxRestarts == null ? base.maxRestarts : maxRestarts,
                acceptRisk == null ? base.acceptRisk : acceptRisk);
    }

    public boolean restartOrDefault() {
        return restart == null || restart;
    }

    public int priorityOrDefault() {
        return priority == null ? 0 : priority;
    }

    public List<HostId> hostsOrDefault() {
        return hosts == null ? List.of() : hosts;
    }

    public List<String> apartOrDefault() {
        return apart == null ? List.of() : apart;
    }

    public boolean acceptRiskOrDefault() {
        return acceptRisk != null && acceptRisk;
    }

    public int maxRestartsOrDefault() {
        return maxRestarts == null ? DEFAULT_RESTARTS : maxRestarts;
    }
}
