package io.quorumfence.agent.recovery.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The starts, stops, resets and migrations that this agent has under way. They run beside the scans. */
final class Jobs {
    final Set<VmId> starting = new HashSet<>();
    final Set<VmId> resetting = new HashSet<>();
    final Set<VmId> receiving = new HashSet<>();
    final Map<VmId, Migrate> migrating = new TreeMap<>();
    final Map<VmId, GuestStops.Pending> stopping = new TreeMap<>();

    /** Those of {@link #stopping} that the agent has not given up asking. */
    final Set<VmId> asked = new HashSet<>();

    /** Those of {@link #stopping} that the agent has begun to stop by force, unless that has failed. */
    final Set<VmId> forced = new HashSet<>();

    private final Map<VmId, Long> endedNs = new HashMap<>();

    void ended(VmId vm, long nowNs) {
        starting.remove(vm);
        receiving.remove(vm);
        migrating.remove(vm);
        endedNs.put(vm, nowNs);
    }

    boolean isMigrating(VmId vm) {
        return migrating.containsKey(vm);
    }

    /** Whether the scan may show the VM as it was before or during a job. */
    boolean hasOvertaken(VmId vm, Scan scan) {
        return starting.contains(vm)
                || receiving.contains(vm)
                || endedNs.getOrDefault(vm, Long.MIN_VALUE) >= scan.begunNs();
    }

    void scanned(Scan scan) {
        endedNs.values().removeIf(atNs -> atNs < scan.begunNs());
    }
}
