package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The excuses of one run. Each counts once per VM or host that it was used for. */
public final class Excuses {
    private final SimCell cell;
    private final Map<Limit, Set<String>> subjects = new EnumMap<>(Limit.class);

    private final Set<VmId> vms = new HashSet<>();

    Excuses(SimCell cell) {
        this.cell = cell;
    }

    public void use(Limit limit, String subject) {
        if (subjects.computeIfAbsent(limit, key -> new HashSet<>()).add(subject)) {
            cell.trace.note(cell.time.nowNs(), "~~~ excused as " + limit.code() + ": " + subject);
        }
    }

    /** An excuse for a VM that is stopped, stays down or restarts as it was earlier. */
    public void use(Limit limit, String subject, VmId vm) {
        vms.add(vm);
        use(limit, subject);
    }

    /** How many VMs needed an excuse. */
    public int vms() {
        return vms.size();
    }

    public Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        subjects.forEach((limit, used) -> counts.put(limit.code(), used.size()));
        return counts;
    }
}
