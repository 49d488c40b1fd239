package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.placement.HostVitals;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Live-migrates VMs away from degraded hosts, to hosts on which they are better off. */
public final class Evacuations {
    private Evacuations() {}

    public static boolean isDue(Pass pass, VmEntry entry) {
        HostVitals source = pass.placer.vitals(entry.at().host());
        return !source.isUntroubled()
                && pass.settings.mode() == RecoverySettings.Mode.RESTART
                && !pass.facts.onHold()
                && pass.facts.host(entry.at().host()).health() == CellFacts.Health.FIT
                && source.isOutdoneBy(pass.facts.having(CellFacts.Health.FIT).stream()
                        .map(pass.placer::vitals)
                        .toList())
                && pass.runs(entry)
                && canMigrate(pass, entry)
                && !isHeldByGroup(pass, entry);
    }

    /** Adds to the status of a running VM that it stays on a degraded host. */
    public static VmStatus staying(Pass pass, VmEntry entry, VmStatus running) {
        return pass.placer.vitals(entry.at().host()).faults(entry).stream()
                .filter(check -> running.code().isEmpty() && !check.subject().equals(Vitals.AVOID))
                .map(check -> VmStatuses.withLastFailure(
                        entry,
                        Phase.RUNNING,
                        RecoveryRefusal.HOST_DEGRADED.code(),
                        entry.at().host() + " " + check.fault() + "; " + whyItStays(pass, entry, check)))
                .findFirst()
                .orElse(running);
    }

    private static String whyItStays(Pass pass, VmEntry entry, Vitals.Check check) {
        if (pass.settings.mode() != RecoverySettings.Mode.RESTART) {
            return "recovery.mode is manual";
        }
        if (pass.facts.ignored().contains(entry.vm())) {
            return "its class is ignore";
        }
        if (pass.facts.onHold()) {
            return "the cell is on hold";
        }
        if (MaintenanceStops.applyTo(pass.catalog, entry)) {
            return "its maintenance policy rules a migration out, so only qf host drain takes it away";
        }
        if (Aborts.barEvacuation(pass, entry)) {
            return "qf vm retry " + entry.profile().name() + " tries its migration again";
        }
        if (isHeldByGroup(pass, entry)) {
            return "another VM of its keep-together group cannot migrate";
        }
        return check.grade() == Vitals.Grade.LASTING
                ? "no host that is known to be better off can take the VM"
                : "VMs leave once that has lasted 30 s";
    }

    /** Empties one degraded host at a time: the one that has begun, or else the first with a VM that can leave. */
    public static void step(Pass pass, Migrations migrations) {
        Set<HostId> leaving = pass.facts.hosts().keySet().stream()
                .filter(host ->
                        !pass.isBeingEmptied(host) && !pass.migratingFrom(host).isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
        List<VmEntry> due = pass.inOrder(entry -> pass.leaves(entry, Decision.Cause.DEGRADED_HOST));
        for (HostId source : pass.facts.having(CellFacts.Health.FIT)) {
            List<VmEntry> affected = due.stream()
                    .filter(entry -> entry.at().host().equals(source))
                    .toList();
            Map<VmId, HostId> refuges = pass.placer.choose(
                    affected.stream().map(entry -> refuge(pass, entry)).toList());
            for (VmEntry entry : affected) {
                Optional<HostId> refuge = Optional.ofNullable(refuges.get(entry.vm()));
                if (refuge.isPresent() && (leaving.isEmpty() || leaving.contains(source))) {
                    migrations.move(pass, entry, refuge, Migrations.Need.LEAVE).ifPresent(pass::show);
                    if (pass.isMigrating(entry)) {
                        leaving.add(source);
                    }
                } else if (refuge.isPresent()) {
                    pass.show(VmStatuses.queued(entry, "VMs are leaving another degraded host"));
                }
            }
        }
    }

    /** Whether its keep-together group is whole, and has a VM that cannot leave. */
    private static boolean isHeldByGroup(Pass pass, VmEntry entry) {
        List<VmEntry> group = pass.withPartners(entry);
        return group.stream()
                        .allMatch(vm -> pass.placer
                                .cell
                                .hostOf(vm.vm())
                                .equals(Optional.of(entry.at().host())))
                && group.stream().skip(1).anyMatch(vm -> !canMigrate(pass, vm));
    }

    /** Asks for a host on which the VM, or another of its keep-together group, is known to be better off. */
    private static Demand refuge(Pass pass, VmEntry entry) {
        HostVitals source = pass.placer.vitals(entry.at().host());
        List<VmEntry> group = pass.withPartners(entry);
        return Demand.migration(entry)
                .onlyTo(host ->
                        group.stream().anyMatch(vm -> pass.placer.vitals(host).isBetterThan(source, vm)));
    }

    /** A guest that has panicked or hangs is reset first. */
    static boolean canMigrate(Pass pass, VmEntry entry) {
        return !pass.facts.ignored().contains(entry.vm())
                && !MaintenanceStops.applyTo(pass.catalog, entry)
                && pass.ailing(entry).isEmpty()
                && !Aborts.barEvacuation(pass, entry);
    }
}
