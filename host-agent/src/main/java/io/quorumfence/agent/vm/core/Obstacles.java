package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Tells placement which VMs libvirt would refuse here for a reason that the catalog does not show. Pure. */
public final class Obstacles {
    private Obstacles() {}

    /** @param listeners the ports that are open on this host */
    public static List<RecoveryCalls.Obstacle> find(List<VmEntry> vms, Scan scan, List<Port> listeners, UUID bootId) {
        Map<String, VmId> names = new HashMap<>();
        scan.stored().forEach((vm, stored) -> names.put(stored.name(), vm));
        List<RecoveryCalls.Obstacle> found = new ArrayList<>();
        for (VmEntry entry : vms) {
            VmId named = names.getOrDefault(entry.profile().name(), entry.vm());
            // The listener may be the VM's own qemu, even if that has just ended.
            boolean mayListen = scan.active().containsKey(entry.vm())
                    || (entry.at().bootId().equals(bootId) && entry.failures().isEmpty());
            if (!named.equals(entry.vm())) {
                found.add(new RecoveryCalls.Obstacle(
                        entry.vm(),
                        "has another VM named " + entry.profile().name() + " (rename or undefine that one)"));
            } else if (!mayListen && !listeners.isEmpty()) {
                Port.fixed(entry).stream()
                        .filter(port -> listeners.stream().anyMatch(port::collidesWith))
                        .findFirst()
                        .ifPresent(port -> found.add(new RecoveryCalls.Obstacle(
                                entry.vm(),
                                "has a program listening on port " + port.number() + ", which the VM needs")));
            }
        }
        return found;
    }
}
