package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the runs that a migration's source has published for its destination. The planner needs that, because an
 * operator who forces a start also publishes a run for another host.
 */
final class Handovers {
    private final Map<VmId, VmEntry> first = new HashMap<>();

    void note(VmEntry entry) {
        if (entry.awaitsDestination()) {
            first.merge(entry.vm(), entry, (old, next) -> old.at().equals(next.at()) ? old : next);
        } else {
            first.remove(entry.vm());
        }
    }

    boolean has(VmEntry entry) {
        VmEntry handed = first.get(entry.vm());
        return handed != null && handed.run() == entry.run();
    }
}
