package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives a VM that has come from another host a stored definition with its current disks. From then on libvirt keeps
 * that definition up to date, also while no agent runs.
 */
final class Arrivals {
    private final HostCatalog catalog;
    /** How the sources of migrations had their VMs defined. */
    private final Map<VmId, Definition> sources = new TreeMap<>();
    /** The copies that may have been out of date when their VMs came. */
    private final Map<VmId, LocalCopy> outdated = new TreeMap<>();

    Arrivals(HostCatalog catalog) {
        this.catalog = catalog;
    }

    /** The source keeps its autostart, so only an enforcing hook makes a second one safe. */
    void migrates(VmEntry atSource, boolean hookEnforces) {
        catalog.lastDefinition(atSource)
                .filter(source -> !source.persistent().isEmpty())
                .ifPresent(source -> {
                    Definition.Extras extras = source.extrasOrNone();
                    sources.put(
                            atSource.vm(),
                            source.with(new Definition.Extras(
                                    extras.autostart() && hookEnforces,
                                    List.of(),
                                    List.of(),
                                    extras.checkpoints(),
                                    false)));
                });
    }

    void meetsOutdated(LocalCopy copy) {
        outdated.put(copy.vm(), copy);
    }

    void scan(Scan scan, Jobs jobs, List<HostAction> out) {
        sources.keySet()
                .removeIf(vm -> !scan.active().containsKey(vm) || scan.stored().containsKey(vm));
        outdated.values().removeIf(copy -> !jobs.hasOvertaken(copy.vm(), scan) && !isUnchanged(scan, copy));
        sources.forEach((vm, source) -> {
            if (scan.described().containsKey(vm) && !jobs.isMigrating(vm)) {
                out.add(new HostAction.AdoptDefinition(vm, source));
            }
        });
        for (LocalCopy copy : List.copyOf(outdated.values())) {
            if (scan.described().containsKey(copy.vm()) && !jobs.hasOvertaken(copy.vm(), scan)) {
                catalog.find(copy.vm()).ifPresent(known -> update(copy, known, out));
            }
        }
    }

    private void update(LocalCopy copy, Bundle.Vm known, List<HostAction> out) {
        Machine machine = known.entry().machine();
        Definition current = known.definition();
        List<String> pending = copy.upkeepOrNone().pending();
        if (machine != null && current != null && KeptDefinitions.hasStaleDisk(copy.disks(), pending, machine)) {
            out.add(new HostAction.UpdateDisks(
                    copy.vm(), copy.digest(), current, KeptDefinitions.unused(pending, machine)));
        } else {
            outdated.remove(copy.vm());
        }
    }

    private static boolean isUnchanged(Scan scan, LocalCopy copy) {
        Hypervisor.Stored stored = scan.stored().get(copy.vm());
        return scan.active().containsKey(copy.vm())
                && stored != null
                && stored.digest().equals(copy.digest());
    }
}
