package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.VmOutlook.Phase;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Live-migrates the VMs of drained and degraded hosts, a few at a time. */
final class Drains {
    static final int AT_ONCE = 2;
    /** An order counts as under way until the agent's report can show it. This also spaces out retries. */
    private static final long ORDER_NS = TimeUnit.SECONDS.toNanos(3);

    /** Later reservations may be those of an owner who migrates the VM by hand. */
    private static final long AFTERMATH_NS = TimeUnit.SECONDS.toNanos(10);

    /** Why a VM moves, which decides how long its guest is burdened with a migration that makes no progress. */
    enum Need {
        /** Its host is being emptied, or its owner has asked for the move. */
        LEAVE(Migrate.Limits.DRAIN.stallMs()),
        /** It runs well where it is. */
        RETURN(20_000);

        private final long stallMs;

        Need(long stallMs) {
            this.stallMs = stallMs;
        }
    }

    private record Sent(Migrate order, long atNs) {}

    private final MaintenanceStops stops = new MaintenanceStops();
    private final Map<VmId, Sent> sent = new TreeMap<>();
    private final Map<Long, Long> endedNs = new TreeMap<>();
    private final Map<VmId, Long> underWayNs = new TreeMap<>();
    private final FixedPortsFirst ports = new FixedPortsFirst(VmFailure.Kind.MIGRATION);

    /** Reserves the destinations of migrations under way, before anything else is placed. */
    void reserve(Pass pass) {
        sent.values().removeIf(order -> pass.nowNs - order.atNs() > ORDER_NS);
        Stream.concat(
                        pass.reports.values().stream().flatMap(host -> host.capacity.migrations().stream()),
                        sent.values().stream().map(Sent::order))
                .forEach(order -> pass.catalog
                        .vm(order.vm())
                        .filter(entry -> pass.runs(entry) && !entry.at().host().equals(order.destination()))
                        .ifPresent(entry -> underWay(pass, entry, order.destination())));
        stops.reserve(pass);
    }

    void step(Pass pass) {
        endedNs.values().removeIf(atNs -> pass.nowNs - atNs > ORDER_NS);
        List<VmEntry> leaving =
                pass.inOrder(entry -> pass.isBeingEmptied(entry.at().host()) && pass.runs(entry));
        empty(pass, leaving);
        endFailedEvacuations(pass);
        if (pass.settings.mode() == RecoverySettings.Mode.RESTART) {
            if (!pass.facts.onHold()) {
                evacuate(pass);
            }
        }
    }

    /** Gives out the room in the order of rank first, because a small VM may overtake one that waits for the link. */
    private void empty(Pass pass, List<VmEntry> leaving) {
        List<VmEntry> open = leaving.stream()
                .filter(entry -> !pass.outlooks.containsKey(entry.vm()))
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
        due.removeIf(entry -> pass.outlooks.containsKey(entry.vm()));
        pass.shuttingDown.forEach((host, wait) -> {
            List<VmEntry> movable = due.stream()
                    .filter(entry -> entry.at().host().equals(host) && destinations.containsKey(entry.vm()))
                    .toList();
            ShutdownQueue queue = new ShutdownQueue(pass, host, wait, movable);
            due.removeAll(movable);
            due.addAll(queue.due());
            movable.forEach(entry -> queue.deferral(entry).ifPresent(pass::show));
        });
        ports.observe(leaving.stream()
                .filter(entry -> pass.reports.containsKey(entry.at().host())
                        && Aborts.latest(entry).isEmpty())
                .filter(entry -> !pass.outlooks.containsKey(entry.vm()) || pass.isMigrating(entry))
                .toList());
        for (VmEntry entry : open) {
            Optional.ofNullable(destinations.get(entry.vm()))
                    .flatMap(host -> ports.objection(pass, entry, host))
                    .ifPresent(why -> pass.show(queued(entry, why)));
        }
        begin(pass, due, destinations);
    }

    /** Beside a long migration the smallest VMs go first, because it keeps the link busy while they are set up. */
    private void begin(Pass pass, List<VmEntry> due, Map<VmId, HostId> destinations) {
        Consumer<VmEntry> attempt = entry -> {
            if (!pass.outlooks.containsKey(entry.vm())) {
                move(pass, entry, Optional.ofNullable(destinations.get(entry.vm())), Need.LEAVE)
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

    /** Where a drain of the host would put its VMs. */
    static List<VmOutlook> plan(Pass pass, HostId host) {
        // A drain begins by forgetting failed migrations. It shares the room with the drains that have begun.
        List<VmEntry> leaving = pass
                .inOrder(vm -> (vm.at().host().equals(host)
                                || pass.isBeingEmptied(vm.at().host()))
                        && pass.runs(vm)
                        && !pass.outlooks.containsKey(vm.vm()))
                .stream()
                .map(vm -> vm.at().host().equals(host) ? vm.cleared() : vm)
                .toList();
        Map<VmId, HostId> destinations = pass.placer.place(demands(pass, leaving).stream()
                .map(demand -> demand.onlyTo(other -> !other.equals(host)))
                .toList());
        for (VmEntry entry : leaving) {
            Optional<HostId> destination = Optional.ofNullable(destinations.get(entry.vm()));
            pass.show(
                    MaintenanceStops.applyTo(pass.catalog, entry)
                            ? MaintenanceStops.plan(pass, entry, destination)
                            : destination
                                    .map(VmOutlook.of(entry, Phase.MIGRATING, "", "")::to)
                                    .orElseGet(() -> unmoved(pass, entry)));
        }
        pass.showUnknown(host);
        return pass.outlooks.values().stream()
                .filter(vm -> vm.host().equals(host))
                .toList();
    }

    /** Whether a migration of the VM was under way in the last seconds. */
    boolean hasJustMoved(VmId vm) {
        return underWayNs.containsKey(vm);
    }

    /** Adds to the outlook of a running VM that it stays on a degraded host. */
    static VmOutlook staying(Pass pass, VmEntry entry, VmOutlook running) {
        return pass.placer.vitals(entry.at().host()).faults(entry).stream()
                .filter(check -> running.code().isEmpty() && !check.subject().equals(Vitals.AVOID))
                .map(check -> Restarts.withLastFailure(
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
    private void evacuate(Pass pass) {
        Set<HostId> leaving = pass.outlooks.values().stream()
                .filter(vm -> vm.phase() == Phase.MIGRATING && !pass.isBeingEmptied(vm.host()))
                .map(VmOutlook::host)
                .collect(Collectors.toCollection(HashSet::new));
        List<HostId> fit = pass.facts.having(CellFacts.Health.FIT);
        List<HostVitals> all = fit.stream().map(pass.placer::vitals).toList();
        for (HostId source : fit) {
            if (!pass.placer.vitals(source).isOutdoneBy(all)) {
                continue;
            }
            List<VmEntry> affected = pass.inOrder(
                    entry -> entry.at().host().equals(source) && mayLeave(pass, entry) && !isHeldByGroup(pass, entry));
            Map<VmId, HostId> refuges = pass.placer.choose(
                    affected.stream().map(entry -> refuge(pass, entry)).toList());
            for (VmEntry entry : affected) {
                Optional<HostId> refuge = Optional.ofNullable(refuges.get(entry.vm()));
                if (refuge.isPresent() && (leaving.isEmpty() || leaving.contains(source))) {
                    move(pass, entry, refuge, Need.LEAVE).ifPresent(pass::show);
                    if (sent.containsKey(entry.vm())) {
                        leaving.add(source);
                    }
                } else if (refuge.isPresent()) {
                    pass.show(queued(entry, "VMs are leaving another degraded host"));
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

    /** Also after the last try, and when the fault is over: the reservation would delay a restart. */
    private void endFailedEvacuations(Pass pass) {
        underWayNs.values().removeIf(atNs -> pass.nowNs - atNs > AFTERMATH_NS);
        for (PermitView permit : pass.facts.permits()) {
            pass.catalog
                    .vm(permit.vm())
                    .filter(entry -> pass.runs(entry) && !pass.outlooks.containsKey(entry.vm()))
                    .filter(entry -> entry.failuresOn(permit.destination(), VmFailure.Kind.MIGRATION) > 0)
                    .filter(entry -> underWayNs.containsKey(entry.vm()))
                    .ifPresent(entry -> pass.show(awaitEnd(pass, entry, permit)));
        }
    }

    private static boolean mayLeave(Pass pass, VmEntry entry) {
        return pass.runs(entry) && !pass.outlooks.containsKey(entry.vm()) && canMigrate(pass, entry);
    }

    /** A guest that has panicked or hangs is reset first. */
    private static boolean canMigrate(Pass pass, VmEntry entry) {
        return !pass.facts.ignored().contains(entry.vm())
                && !MaintenanceStops.applyTo(pass.catalog, entry)
                && pass.ailing(entry).isEmpty()
                && !Aborts.barEvacuation(pass, entry);
    }

    /** Orders the migration, or returns why it does not begin now. */
    Optional<VmOutlook> move(Pass pass, VmEntry entry, Optional<HostId> destination, Need need) {
        HostId source = entry.at().host();
        Optional<PermitView> open = pass.facts.permits().stream()
                .filter(permit ->
                        permit.vm().equals(entry.vm()) && !permit.destination().equals(source))
                .findFirst();
        if (open.isPresent()) {
            return Optional.of(awaitEnd(pass, entry, open.get()));
        } else if (!pass.reports.containsKey(source)) {
            return Optional.of(VmOutlook.of(
                    entry,
                    Phase.WAITING,
                    ApiRefusal.AGENT_SILENT.code(),
                    "the agent of " + source + " does not answer"));
        } else if (destination.isEmpty()) {
            return Optional.of(unmoved(pass, entry));
        } else if (pass.migratingFrom(source).size() >= AT_ONCE) {
            return Optional.of(queued(entry, "other VMs are migrating from " + source));
        } else if (!pass.knows(destination.get(), entry)) {
            return Optional.of(VmOutlook.of(
                    entry,
                    Phase.WAITING,
                    ApiRefusal.AGENT_SILENT.code(),
                    destination.get() + " has not checked the VM yet"));
        }
        Optional<String> rival = LinkSharing.objection(pass, entry, destination.get());
        if (rival.isEmpty()) {
            order(pass, entry, destination.get(), need);
        }
        return rival.map(why -> queued(entry, why));
    }

    private void order(Pass pass, VmEntry entry, HostId destination, Need need) {
        HostId source = entry.at().host();
        // libvirt must keep refusing a VM whose disk is known to be local.
        boolean isUnsafe = pass.settings.migrationUnsafe()
                && Optional.ofNullable(entry.machine())
                        .map(Machine::sharesDisks)
                        .orElse(entry.profile().pinned().isEmpty()
                                && !entry.profile().resumes());
        Migrate order = new Migrate(
                entry.vm(),
                destination,
                pass.settings.migrationTransport(),
                pass.settings.migrationPlane(),
                isUnsafe,
                pass.supports(source, Capability.SUPERVISED_MIGRATION)
                        ? new Migrate.Limits(pass.settings.moves().maxPause().toMillis(), need.stallMs)
                        : null);
        sent.put(entry.vm(), new Sent(order, pass.nowNs));
        pass.commands.add(new RecoveryCommand.MigrateVm(source, order));
        underWay(pass, entry, destination);
    }

    private static VmOutlook queued(VmEntry entry, String why) {
        return VmOutlook.of(entry, Phase.WAITING, StartRefusal.THROTTLED.code(), why);
    }

    /** The hook would refuse every other destination while one that has failed still holds its reservation. */
    private VmOutlook awaitEnd(Pass pass, VmEntry entry, PermitView permit) {
        if (permit.requestId().startsWith(Permit.MOVE_CLAIM)
                && entry.failuresOn(permit.destination(), VmFailure.Kind.MIGRATION) > 0
                && endedNs.putIfAbsent(permit.id(), pass.nowNs) == null) {
            pass.commands.add(new RecoveryCommand.EndReservation(permit.destination(), permit.id()));
        }
        return Restarts.withLastFailure(
                entry,
                Phase.WAITING,
                RecoveryRefusal.PERMIT_OPEN.code(),
                permit.destination() + " still has permit " + permit.id());
    }

    private void underWay(Pass pass, VmEntry entry, HostId destination) {
        underWayNs.put(entry.vm(), pass.nowNs);
        pass.placer.cell.reserve(entry, VmFailure.Kind.MIGRATION, destination);
        pass.show(VmOutlook.of(entry, Phase.MIGRATING, "", "").to(destination));
    }

    static VmOutlook unmoved(Pass pass, VmEntry entry) {
        return Aborts.latest(entry)
                .map(abort -> VmOutlook.of(
                        entry, Phase.BLOCKED, RecoveryRefusal.MIGRATION_ABORTED.code(), Aborts.worded(abort)))
                .orElseGet(() -> VmOutlook.of(
                        entry,
                        Phase.BLOCKED,
                        RecoveryRefusal.NOT_MIGRATED.code(),
                        pass.placer.objections(entry, VmFailure.Kind.MIGRATION)));
    }
}
