package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.VmOutlook.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** One planning pass over the current state of a cell: its inputs, and the commands and outlooks so far. */
final class Pass {
    private static final int HOSTS_TRIED = 3;

    final RecoverySettings settings;
    final Catalog catalog;
    final CellFacts facts;
    final Map<HostId, RecoveryCalls.Capacity> capacities;
    final Placer placer;
    final long nowNs;
    final List<RecoveryCommand> commands = new ArrayList<>();
    final Map<VmId, VmOutlook> outlooks = new LinkedHashMap<>();

    Pass(
            RecoverySettings settings,
            Catalog catalog,
            CellFacts facts,
            Map<HostId, RecoveryCalls.Capacity> capacities,
            long nowNs) {
        this.settings = settings;
        this.catalog = catalog;
        this.facts = facts;
        this.capacities = capacities;
        this.nowNs = nowNs;
        placer = new Placer(settings, catalog, facts, capacities);
    }

    /** Protected VMs first, then by priority, then the larger one, which is harder to fit. */
    List<VmEntry> inOrder(Predicate<VmEntry> which) {
        return catalog.wanted().stream()
                .filter(which)
                .sorted(Comparator.<VmEntry, Boolean>comparing(
                                entry -> entry.profile().bestEffort())
                        .thenComparingInt(entry -> -catalog.policy(entry).priorityOrDefault())
                        .thenComparingLong(entry -> -entry.profile().memoryMiB()))
                .toList();
    }

    /** The first outlook of a VM in a pass counts. */
    void show(VmOutlook outlook) {
        outlooks.putIfAbsent(outlook.vm(), outlook);
    }

    /** Why the VM is not restarted, whatever room there is. */
    Optional<VmOutlook> exclusion(VmEntry entry) {
        VmPolicy policy = catalog.policy(entry);
        if (facts.ignored().contains(entry.vm())) {
            return Optional.of(VmOutlook.of(entry, Phase.LEFT_ALONE, "vm-not-protected", "its class is ignore"));
        }
        if (!policy.restartOrDefault()) {
            return Optional.of(VmOutlook.of(entry, Phase.LEFT_ALONE, "restart-off", "its policy turns restarts off"));
        }
        if (entry.state() == VmEntry.State.VANISHED) {
            return Optional.of(
                    VmOutlook.of(entry, Phase.HELD, "end-unknown", "it ended, and libvirt does not say why"));
        }
        if (entry.state() == VmEntry.State.CRASHED && entry.crashes() > policy.maxRestartsOrDefault()) {
            return Optional.of(VmOutlook.of(entry, Phase.HELD, "crash-loop", "crashes in a row: " + entry.crashes()));
        }
        return hostsGivenUp(entry) >= HOSTS_TRIED ? Optional.of(unplaced(entry)) : Optional.empty();
    }

    VmOutlook unplaced(VmEntry entry) {
        String why = placer.objections(entry, VmFailure.Kind.START);
        return hostsGivenUp(entry) > 0
                ? VmOutlook.of(entry, Phase.HELD, "start-failed", why)
                : VmOutlook.of(entry, Phase.BLOCKED, "no-host", why);
    }

    /** Names the VMs of a lost or drained host that its agent never described. */
    void showUnknown(HostId host) {
        facts.host(host).vms().stream()
                .filter(vm -> catalog.vm(vm).isEmpty() && !facts.ignored().contains(vm))
                .sorted()
                .forEach(vm -> show(new VmOutlook(
                        vm,
                        vm.toString(),
                        host,
                        Phase.BLOCKED,
                        null,
                        "no-definition",
                        "the agent of " + host + " has not published its definition")));
    }

    private static long hostsGivenUp(VmEntry entry) {
        return entry.failures().stream()
                .filter(failure -> failure.kind() == VmFailure.Kind.START && failure.count() >= Placer.TRIES_PER_HOST)
                .count();
    }
}
