package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Where the coordinators have lately said that this host's VMs could go. Only the planner or the cloud knows the
 * placement rules, and whether anything restarts a VM at all. So no VM is stopped for its disk without their word.
 */
final class Acceptances {
    static final String MISSING = "neither recovery nor a cloud has accepted a host for its restart";

    /** A coordinator repeats its word every 2 s. */
    private static final long VALID_NS = 10 * Reads.SECOND;

    private record Restart(List<HostId> hosts, long heardNs) {}

    private final Map<VmId, Restart> restarts = new HashMap<>();
    private final Map<VmId, Long> migrationsNs = new HashMap<>();

    void heard(RecoveryCalls.Destinations word, long nowNs) {
        word.restarts().forEach(one -> restarts.put(one.vm(), new Restart(one.hosts(), nowNs)));
        word.migrations().forEach(vm -> migrationsNs.put(vm, nowNs));
    }

    void expire(long nowNs) {
        restarts.values().removeIf(one -> nowNs - one.heardNs() > VALID_NS);
        migrationsNs.values().removeIf(heardNs -> nowNs - heardNs > VALID_NS);
    }

    boolean mayRestart(VmId vm) {
        return restarts.containsKey(vm);
    }

    boolean mayRestartOn(VmId vm, HostId host) {
        Restart known = restarts.get(vm);
        return known != null && (known.hosts().isEmpty() || known.hosts().contains(host));
    }

    boolean willMigrate(VmId vm) {
        return migrationsNs.containsKey(vm);
    }
}
