package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Destination;
import io.quorumfence.model.recovery.RecoveryCalls.Destinations;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells each host whose disks fail or hang where its VMs could go. Its agent stops a VM, or resets the host, only on
 * that word. Before a reset, this migrates the VMs whose disks work.
 */
public final class DiskFailovers {
    /** The agent also asks these hosts whether they can read the disks, which the first may not. */
    private static final int HOSTS_PER_VM = 4;

    private final Migrations migrations;
    private long dueNs = Long.MIN_VALUE;

    public DiskFailovers(Migrations migrations) {
        this.migrations = migrations;
    }

    /** Whether the VM has to migrate, because its host is about to reset itself. */
    public static boolean isDue(Pass pass, VmEntry entry) {
        return pass.facts.host(entry.at().host()).disks().isResetPending() && isOn(pass) && canMigrate(pass, entry);
    }

    private static boolean isOn(Pass pass) {
        return pass.settings.mode() == RecoverySettings.Mode.RESTART && !pass.facts.onHold() && !pass.facts.disabled();
    }

    private static boolean isTroubled(Pass pass, VmEntry entry) {
        return pass.facts.host(entry.at().host()).disks().troubled().contains(entry.vm());
    }

    private static boolean canMigrate(Pass pass, VmEntry entry) {
        return !isTroubled(pass, entry) && pass.runs(entry) && Evacuations.canMigrate(pass, entry);
    }

    /** Comes after the restarts, so that the VMs that are down already have their room. */
    public void step(Pass pass) {
        List<HostId> sources = pass.facts.hosts().keySet().stream()
                .filter(host -> !pass.facts.host(host).disks().troubled().isEmpty())
                .toList();
        boolean isTelling = pass.nowNs >= dueNs;
        if (sources.isEmpty() || !isOn(pass) || !(isTelling || isAnyResetPending(pass, sources))) {
            return;
        }
        Map<VmId, HostId> planned = plan(pass, sources);
        for (VmEntry entry : pass.inOrder(vm -> pass.leaves(vm, Decision.Cause.HOST_RESET))) {
            migrations
                    .move(pass, entry, Optional.ofNullable(planned.get(entry.vm())), Migrations.Need.LEAVE)
                    .ifPresent(pass::show);
        }
        if (isTelling) {
            dueNs = pass.nowNs + Destinations.PERIOD.toNanos();
            sources.forEach(host -> words(pass, host, planned)
                    .forEach(word -> pass.commands.add(new RecoveryCommand.Accept(host, word))));
        }
    }

    private static boolean isAnyResetPending(Pass pass, List<HostId> sources) {
        return sources.stream().anyMatch(host -> pass.facts.host(host).disks().isResetPending());
    }

    /** Host by host, because a reset needs room for all VMs of one host. The VMs without a disk rank first. */
    private static Map<VmId, HostId> plan(Pass pass, List<HostId> sources) {
        Map<VmId, HostId> planned = new HashMap<>(pass.placer.placed());
        planned.putAll(pass.migrations);
        List<Demand> demands = new ArrayList<>();
        for (HostId source : sources) {
            List<VmEntry> open = vmsOf(pass, source).stream()
                    .filter(entry -> !planned.containsKey(entry.vm()))
                    .toList();
            open.stream()
                    .filter(entry -> mayRestart(pass, entry))
                    .forEach(entry -> demands.add(Demand.elsewhere(entry, Kind.START, source)));
            open.stream()
                    .filter(entry -> canMigrate(pass, entry))
                    .forEach(entry -> demands.add(Demand.migration(entry)));
        }
        planned.putAll(pass.placer.choose(demands));
        return planned;
    }

    private static List<VmEntry> vmsOf(Pass pass, HostId host) {
        return pass.inOrder(entry -> entry.at().host().equals(host));
    }

    private static boolean mayRestart(Pass pass, VmEntry entry) {
        return isTroubled(pass, entry) && pass.exclusion(entry).isEmpty();
    }

    private static List<Destinations> words(Pass pass, HostId source, Map<VmId, HostId> planned) {
        List<VmEntry> vms = vmsOf(pass, source);
        return Destinations.of(
                vms.stream()
                        .filter(entry -> mayRestart(pass, entry))
                        .map(entry -> new Destination(entry.vm(), hosts(pass, entry, planned)))
                        .filter(one -> !one.hosts().isEmpty())
                        .toList(),
                vms.stream()
                        .filter(entry -> planned.containsKey(entry.vm()) && canMigrate(pass, entry))
                        .map(VmEntry::vm)
                        .toList());
    }

    /** Its own host is among them for a VM that only needs a new qemu. */
    private static List<HostId> hosts(Pass pass, VmEntry entry, Map<VmId, HostId> planned) {
        HostId own = entry.at().host();
        Stream<HostId> others = Stream.ofNullable(planned.get(entry.vm()))
                .flatMap(first -> Stream.concat(
                        Stream.of(first),
                        pass.placer.available().stream()
                                .filter(host -> !host.equals(own)
                                        && pass.placer
                                                .objection(entry, Kind.START, host)
                                                .isEmpty())))
                .distinct()
                .limit(HOSTS_PER_VM);
        return Stream.concat(others, Stream.of(own).filter(any -> pass.placer.allowsOwnHost(entry)))
                .toList();
    }
}
