package io.quorumfence.agent.recovery.core.run;

import io.quorumfence.agent.recovery.core.GuestStops;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The starts, stops, resets and migrations that this agent has under way. They run beside the scans. */
public final class Jobs {
    public final Set<VmId> starting = new HashSet<>();
    public final Set<VmId> resetting = new HashSet<>();
    public final Set<VmId> receiving = new HashSet<>();
    public final Map<VmId, Migrate> migrating = new TreeMap<>();
    public final Handovers handovers = new Handovers();
    public final Map<VmId, GuestStops.Pending> stopping = new TreeMap<>();

    /** Those of {@link #stopping} that the agent has not given up asking. */
    public final Set<VmId> asked = new HashSet<>();

    /** Those of {@link #stopping} that the agent has begun to stop by force, unless that has failed. */
    public final Set<VmId> forced = new HashSet<>();

    /** The VMs whose qemu does not answer. Their jobs hold up no other VM's. */
    public final Set<VmId> stuck = new HashSet<>();

    private final Map<VmId, Long> endedNs = new HashMap<>();

    public void ended(VmId vm, long nowNs) {
        starting.remove(vm);
        receiving.remove(vm);
        migrating.remove(vm);
        endedNs.put(vm, nowNs);
    }

    public boolean isMigrating(VmId vm) {
        return migrating.containsKey(vm);
    }

    /** Whether the scan may show the VM as it was before or during a job. */
    public boolean hasOvertaken(VmId vm, Scan scan) {
        return starting.contains(vm)
                || receiving.contains(vm)
                || endedNs.getOrDefault(vm, Long.MIN_VALUE) >= scan.begunNs();
    }

    public void scanned(Scan scan) {
        endedNs.values().removeIf(atNs -> atNs < scan.begunNs());
    }
}
