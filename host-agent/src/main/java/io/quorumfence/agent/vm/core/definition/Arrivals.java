package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Gives a VM that has come from another host a stored definition with its current disks. From then on libvirt keeps
 * that definition up to date, also while no agent runs.
 */
final class Arrivals {
    private static final long WATCH_NS = TimeUnit.MINUTES.toNanos(1);

    /** A definition that this host has just stored for a running VM. */
    private static final class Adoption {
        String digest = "";
        long orderedNs;
    }

    private final HostCatalog catalog;
    private final Map<VmId, Adoption> adoptions = new TreeMap<>();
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
                adoptions.computeIfAbsent(vm, id -> new Adoption()).orderedNs = scan.begunNs();
            }
        });
        adoptions
                .entrySet()
                .removeIf(one -> !scan.active().containsKey(one.getKey())
                        || scan.begunNs() - one.getValue().orderedNs > WATCH_NS);
        adoptions.forEach((vm, adoption) -> watch(scan, vm, adoption, out));
        for (LocalCopy copy : List.copyOf(outdated.values())) {
            if (scan.described().containsKey(copy.vm()) && !jobs.hasOvertaken(copy.vm(), scan)) {
                update(
                                copy.vm(),
                                copy.digest(),
                                copy.disks(),
                                copy.upkeepOrNone().pending())
                        .ifPresentOrElse(out::add, () -> outdated.remove(copy.vm()));
            }
        }
    }

    /** A snapshot that began while the VM was transient switches its disks later, and not in the new definition. */
    private void watch(Scan scan, VmId vm, Adoption adoption, List<HostAction> out) {
        Hypervisor.Stored stored = scan.stored().get(vm);
        if (stored == null || !scan.described().containsKey(vm)) {
            return;
        }
        if (adoption.digest.isEmpty() || adoption.digest.equals(stored.digest())) {
            adoption.digest = stored.digest();
            // Only a disk that has become a backing file is stale. One that is detached live stays defined.
            update(vm, stored.digest(), stored.disks(), stored.disks()).ifPresent(out::add);
        }
    }

    private Optional<HostAction> update(VmId vm, String digest, List<String> disks, List<String> pending) {
        return catalog.entries()
                .vm(vm)
                .map(VmEntry::machine)
                .filter(machine -> KeptDefinitions.hasStaleDisk(disks, pending, machine))
                .flatMap(machine -> catalog.find(vm)
                        .map(Bundle.Vm::definition)
                        .map(current -> new HostAction.UpdateDisks(
                                vm, digest, current, KeptDefinitions.unused(pending, machine))));
    }

    private static boolean isUnchanged(Scan scan, LocalCopy copy) {
        Hypervisor.Stored stored = scan.stored().get(copy.vm());
        return scan.active().containsKey(copy.vm())
                && stored != null
                && stored.digest().equals(copy.digest());
    }
}
