package io.quorumfence.agent.core.permit;

import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Which VMs this host's stored beats may still name. A claimer takes a name in the last beat to mean that the start
 * under the VM's permit is over (rule 10), unless the permit is a start's own claim.
 */
final class NamedInBeats {
    private final PermitContext agent;
    /** When each VM left the published list, until a later beat is on a majority. */
    private final Map<VmId, Long> leftNs = new HashMap<>();

    NamedInBeats(PermitContext agent) {
        this.agent = agent;
    }

    void copyFrom(NamedInBeats other) {
        leftNs.putAll(other.leftNs);
    }

    void publish(VmList list, long nowNs) {
        VmList before = agent.inventory.published();
        if (!list.equals(before)) {
            Set<VmId> left = new HashSet<>(before.vms());
            list.vms().forEach(left::remove);
            left.forEach(vm -> leftNs.put(vm, nowNs));
        }
        long storedNs = agent.lanes.cleanMajorityStartNs();
        leftNs.values().removeIf(atNs -> atNs < storedNs);
        agent.inventory.publish(list);
    }

    boolean mayName(VmId vm) {
        return agent.inventory.published().names(vm)
                || agent.lanes.cleanMajorityStartNs()
                        <= leftNs.getOrDefault(vm, agent.context.facts().processStartNs());
    }
}
