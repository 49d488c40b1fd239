package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which VMs this host's stored beats may still list. A peer that fences this host takes a listed VM to mean that
 * the start under its permit is over (rule 10). A new start of such a VM must therefore take a VM claim of its own.
 */
final class NamedInBeats {
    private final PermitContext agent;
    /** When each VM left the published list, until a later beat is on a majority. */
    private final Map<VmId, Long> leftNs = new HashMap<>();

    NamedInBeats(PermitContext agent) {
        this.agent = agent;
    }

    void publish(VmList list, long nowNs) {
        VmList before = agent.inventory.published();
        if (!list.equals(before)) {
            Set<VmId> left = new HashSet<>(before.vms());
            list.vms().forEach(left::remove);
            left.forEach(vm -> leftNs.put(vm, nowNs));
        }
        long storedNs = agent.workers.cleanMajorityStartNs();
        leftNs.values().removeIf(atNs -> atNs < storedNs);
        agent.inventory.publish(list);
    }

    boolean mayName(VmId vm) {
        return agent.inventory.published().names(vm)
                || agent.workers.cleanMajorityStartNs()
                        <= leftNs.getOrDefault(vm, agent.context.facts().processStartNs());
    }
}
