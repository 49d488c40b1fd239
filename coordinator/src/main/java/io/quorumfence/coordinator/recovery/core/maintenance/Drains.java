package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.FixedPortsFirst;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Empties the hosts that are drained or shut down. */
public final class Drains {

    private final Migrations migrations;
    private final MaintenanceStops stops;
    private final FixedPortsFirst ports = new FixedPortsFirst(VmFailure.Kind.MIGRATION);

    public Drains(Migrations migrations, MaintenanceStops stops) {
        this.migrations = migrations;
        this.stops = stops;
    }

    public static boolean isDue(Pass pass, VmEntry entry) {
        return pass.isBeingEmptied(entry.at().host()) && pass.runs(entry);
    }

    /** Gives out the room in the order of rank first, because a small VM may overtake one that waits for the link. */
    public void step(Pass pass) {
        List<VmEntry> leaving = withoutStuck(pass, pass.inOrder(entry -> isDue(pass, entry)));
        List<VmEntry> open = leaving.stream()
                .filter(entry -> pass.leaves(entry, Decision.Cause.MAINTENANCE))
                .toList();
        // A VM that a shutdown leaves behind needs the room for its restart.
        Map<VmId, HostId> destinations = pass.placer.place(demands(pass, open));
        stops.step(
                pass,
                open.stream()
                        .filter(entry -> MaintenanceStops.applyTo(pass.catalog, entry))
                        .toList(),
                destinations);
        List<VmEntry> due = new ArrayList<>(open);
        due.removeIf(entry -> MaintenanceStops.applyTo(pass.catalog, entry));
        pass.shuttingDown.forEach((host, waitedMs) -> {
            List<VmEntry> movable = due.stream()
                    .filter(entry -> entry.at().host().equals(host) && destinations.containsKey(entry.vm()))
                    .toList();
            ShutdownQueue queue = new ShutdownQueue(pass, host, waitedMs, movable);
            due.removeAll(movable);
            due.addAll(queue.due());
            movable.forEach(entry -> queue.deferral(entry).ifPresent(pass::show));
        });
        ports.observe(leaving.stream()
                .filter(entry -> pass.reports.containsKey(entry.at().host())
                        && Aborts.latest(entry).isEmpty())
                .filter(entry -> due.contains(entry) || pass.isMigrating(entry))
                .toList());
        for (VmEntry entry : List.copyOf(due)) {
            Optional.ofNullable(destinations.get(entry.vm()))
                    .flatMap(host -> ports.objection(pass, entry, host))
                    .ifPresent(why -> {
                        due.remove(entry);
                        pass.show(VmStatuses.queued(entry, why));
                    });
        }
        begin(pass, due, destinations);
    }

    /** A qemu that does not answer can neither migrate nor shut its guest down, and no other VM waits for it. */
    private static List<VmEntry> withoutStuck(Pass pass, List<VmEntry> leaving) {
        leaving.stream()
                .filter(entry -> pass.isStuck(entry)
                        && !pass.stops(entry, Decision.Cause.REQUEST)
                        && !pass.stops(entry, Decision.Cause.CELL_SHUTDOWN))
                .forEach(entry -> pass.show(VmStatus.of(
                        entry,
                        VmStatus.Phase.BLOCKED,
                        RecoveryRefusal.QEMU_UNRESPONSIVE.code(),
                        "its qemu does not answer; qf vm stop "
                                + entry.profile().name() + " ends it, and loses its unsaved data")));
        return leaving.stream().filter(entry -> !pass.isStuck(entry)).toList();
    }

    /** Beside a long migration the smallest VMs go first, because it keeps the link busy while they are set up. */
    private void begin(Pass pass, List<VmEntry> due, Map<VmId, HostId> destinations) {
        Set<VmId> tried = new HashSet<>();
        Consumer<VmEntry> attempt = entry -> {
            if (tried.add(entry.vm())) {
                migrations
                        .move(pass, entry, Optional.ofNullable(destinations.get(entry.vm())), Migrations.Need.LEAVE)
                        .ifPresent(pass::show);
            }
        };
        for (VmEntry entry : due) {
            if (!LinkSharing.hasLongMigration(pass, entry.at().host())) {
                attempt.accept(entry);
            }
        }
        due.stream().sorted(pass.smallestFirst()).forEach(attempt);
    }

    private static List<Demand> demands(Pass pass, List<VmEntry> leaving) {
        return leaving.stream()
                .flatMap(entry -> MaintenanceStops.applyTo(pass.catalog, entry)
                        ? MaintenanceStops.demand(pass, entry).stream()
                        : Stream.of(entry).filter(Drains::isNotAborted).map(Demand::migration))
                .toList();
    }

    private static boolean isNotAborted(VmEntry entry) {
        return Aborts.latest(entry).isEmpty();
    }

    /** Only the plan goes by the last answer of libvirt or qemu. A drain tries, because that answer may be old. */
    private static List<VmEntry> withoutRefused(Pass pass, List<VmEntry> leaving) {
        List<VmEntry> rest = new ArrayList<>();
        for (VmEntry entry : leaving) {
            pass.times
                    .report(entry.at().host())
                    .flatMap(report -> report.refusal(entry.vm()))
                    .filter(any -> !MaintenanceStops.applyTo(pass.catalog, entry))
                    .ifPresentOrElse(
                            why -> pass.show(VmStatus.of(
                                    entry,
                                    VmStatus.Phase.BLOCKED,
                                    RecoveryRefusal.NOT_MIGRATED.code(),
                                    entry.at().host() + " " + why)),
                            () -> rest.add(entry));
        }
        return rest;
    }

    /** Where a drain of the host would put its VMs. */
    public static List<VmStatus> plan(Pass pass, HostId host) {
        // A drain begins by forgetting failed migrations. It shares the room with the drains that have begun.
        List<VmEntry> all = pass
                .inOrder(vm -> (vm.at().host().equals(host)
                                || pass.isBeingEmptied(vm.at().host()))
                        && pass.runs(vm)
                        && !pass.isMigrating(vm)
                        && !pass.stops(vm, Decision.Cause.MAINTENANCE))
                .stream()
                .map(vm -> vm.at().host().equals(host) ? vm.cleared() : vm)
                .toList();
        List<VmEntry> leaving = withoutRefused(pass, withoutStuck(pass, all));
        Map<VmId, HostId> destinations = pass.placer.place(demands(pass, leaving).stream()
                .map(demand -> demand.onlyTo(other -> !other.equals(host)))
                .toList());
        for (VmEntry entry : leaving) {
            Optional<HostId> destination = Optional.ofNullable(destinations.get(entry.vm()));
            pass.show(
                    MaintenanceStops.applyTo(pass.catalog, entry)
                            ? MaintenanceStops.plan(pass, entry, destination)
                            : destination
                                    .map(to -> VmStatuses.migrating(entry, to))
                                    .orElseGet(() -> Migrations.unmoved(pass, entry)));
        }
        pass.showUnknown(host);
        return pass.statuses().stream().filter(vm -> vm.host().equals(host)).toList();
    }
}
