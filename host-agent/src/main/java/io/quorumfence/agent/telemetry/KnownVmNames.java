package io.quorumfence.agent.telemetry;

import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.message.VmNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers the names of this host's and the catalog's VMs, also after a stop, so logs can show them for UUIDs. */
public final class KnownVmNames implements VmNames {
    /** Several times the VMs of the largest cell. */
    static final int KEPT = 20_000;

    private final Map<VmId, String> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);

    @Override
    public synchronized Optional<String> of(VmId vm) {
        return Optional.ofNullable(leastRecentFirst.get(vm));
    }

    public synchronized void learn(VmId vm, String name) {
        if (name.isBlank()) {
            return;
        }
        leastRecentFirst.put(vm, name);
        if (leastRecentFirst.size() > KEPT) {
            leastRecentFirst.remove(leastRecentFirst.keySet().iterator().next());
        }
    }

    void learn(List<VmSeen> vms) {
        vms.forEach(vm -> learn(vm.vm(), vm.name()));
    }
}
