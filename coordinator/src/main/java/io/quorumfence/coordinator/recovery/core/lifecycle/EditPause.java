package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Holds a start back just after an edit: a repair often takes two commands, such as detaching and attaching a disk. */
final class EditPause {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private record Seen(String stored, long untilNs) {}

    private Map<VmId, Seen> seen = new HashMap<>();

    /** Takes the VMs that are down, or may be. */
    void observe(List<VmEntry> entries, long nowNs) {
        Map<VmId, Seen> now = new HashMap<>();
        for (VmEntry entry : entries) {
            Machine machine = entry.machine();
            String stored = machine == null ? "" : machine.stored();
            Seen before = seen.getOrDefault(entry.vm(), new Seen(stored, Long.MIN_VALUE));
            now.put(entry.vm(), before.stored.equals(stored) ? before : new Seen(stored, nowNs + PAUSE_NS));
        }
        seen = now;
    }

    boolean holds(VmId vm, long nowNs) {
        Seen edit = seen.get(vm);
        return edit != null && nowNs < edit.untilNs;
    }
}
