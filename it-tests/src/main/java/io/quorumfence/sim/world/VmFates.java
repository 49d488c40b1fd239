package io.quorumfence.sim.world;

import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where each VM ran last, and whether its owner wants it to run. */
public final class VmFates {
    private final Map<VmId, SimHost> last = new TreeMap<>();
    private final Set<VmId> stoppedByOwner = new HashSet<>();

    private final Set<Long> used = new HashSet<>();

    VmFates() {}

    /** Whether a VM has run under the permit, so that it allows no further start. */
    public boolean isUsed(Permit permit) {
        return used.contains(permit.id());
    }

    void runs(SimHost on, VmId vm, @Nullable CellRecord record) {
        if (record != null) {
            record.openPermits(vm).forEach(permit -> used.add(permit.id()));
        }
        last.put(vm, on);
        stoppedByOwner.remove(vm);
    }

    void stoppedByOwner(VmId vm) {
        stoppedByOwner.add(vm);
    }

    public boolean isStoppedByOwner(VmId vm) {
        return stoppedByOwner.contains(vm);
    }

    /** Every VM that has run, with its last host. */
    public Map<VmId, SimHost> lastHosts() {
        return last;
    }
}
