package io.quorumfence.coordinator.cloudstack.core;

import java.util.Set;

/**
 * The settings and permissions that decide how the VMs of one zone are restarted.
 *
 * @param hasHaHosts whether {@code ha.tag} reserves hosts, which only CloudStack's own HA uses
 * @param permitted the kinds for which the coordinator's user may make every call of a forced stop and a restart
 */
public record CloudRules(boolean isHaEnabled, boolean forcesHa, boolean hasHaHosts, Set<VmKind> permitted) {
    public CloudRules {
        permitted = Set.copyOf(permitted);
    }

    /** Who frees a VM from its dead host, and who then starts it. */
    public enum Way {
        /** The coordinator does both, for all such VMs in parallel. */
        DIRECT,
        /** The declaration frees it in its turn. The coordinator starts it if CloudStack does not. */
        DECLARATION,
        /** Likewise, but only after CloudStack's HA has tried, because that does more than a plain start. */
        HA_FIRST
    }

    public boolean isHa(VmKind kind, boolean hasHaFlag) {
        return isHaEnabled && (hasHaFlag || forcesHa || kind != VmKind.USER);
    }

    /** CloudStack's HA detaches a StorPool volume from the dead host. */
    public Way way(VmKind kind, String poolType) {
        if (hasHaHosts || poolType.equals("StorPool")) {
            return Way.HA_FIRST;
        }
        return isHaEnabled && permitted.contains(kind) ? Way.DIRECT : Way.DECLARATION;
    }
}
