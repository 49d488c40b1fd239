package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.config.RecoverySettings.ReturnVms;
import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.FixedPortsFirst;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.placement.KeepTogether;
import io.quorumfence.coordinator.recovery.core.placement.MigrationTimes;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus.State;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmOrigin.Home;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Migrates VMs back to the hosts that they have left. A VM that cannot return is no problem of the cell. */
public final class Returns {
    /** A host that has just booted may report before its libvirt accepts migrations. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(5);

    private record Sound(@Nullable UUID bootId, long sinceNs) {}

    private final Migrations migrations;
    private final FixedPortsFirst ports = new FixedPortsFirst(VmFailure.Kind.MIGRATION);
    private final Map<HostId, Sound> sound = new HashMap<>();
    private final Map<HostId, Long> troubledNs = new HashMap<>();
    private final Map<HostId, Integer> arriving = new HashMap<>();
    private List<ReturnStatus> statuses = List.of();

    public Returns(Migrations migrations) {
        this.migrations = migrations;
    }

    public List<ReturnStatus> statuses() {
        return statuses;
    }

    /** Whether no VM returns by the mere passing of time. */
    public boolean areSettled(RecoverySettings settings) {
        return statuses.stream()
                .allMatch(vm -> vm.state() == State.STAYS && settings.moves().returnVms() != ReturnVms.ALWAYS);
    }

    public boolean isDue(Pass pass, VmEntry entry) {
        return !pass.catalog.origin(entry).homes().isEmpty()
                && pass.runs(entry)
                && homes(pass, entry).stream()
                        .anyMatch(home -> whyNotDue(pass, entry, home).isEmpty());
    }

    /** Takes each VM of a {@link Decision.Leave} to the host to which it is due, if there is one. */
    public void step(Pass pass) {
        arriving.clear();
        pass.statuses().stream()
                .flatMap(vm -> Stream.ofNullable(vm.destination()))
                .forEach(host -> arriving.merge(host, 1, Integer::sum));
        List<VmEntry> away = pass.catalog.origins().stream()
                .flatMap(origin -> pass.catalog.vm(origin.vm()).stream())
                // A source may report the end of a migration before the destination reports the VM.
                .filter(entry -> entry.state() != VmEntry.State.STOPPED || migrations.hasJustMoved(entry.vm()))
                .filter(entry -> !homes(pass, entry).isEmpty())
                .toList();
        Map<VmId, HostId> due = new HashMap<>();
        away.forEach(entry -> homes(pass, entry).stream()
                .filter(home -> whyNotDue(pass, entry, home)
                        .or(() -> obstacle(pass, entry, home))
                        .isEmpty())
                .findFirst()
                .ifPresent(home -> due.put(entry.vm(), home.host())));
        List<VmEntry> ready = due.isEmpty()
                ? List.of()
                : pass.inOrder(
                        entry -> due.containsKey(entry.vm()) && pass.decision(entry.vm()) instanceof Decision.Leave);
        Map<VmId, HostId> placed = pass.placer.choose(ready.stream()
                .filter(entry -> leftBehind(pass, entry, due).isEmpty())
                .map(entry -> Demand.migration(entry).backTo(Objects.requireNonNull(due.get(entry.vm()))))
                .map(demand -> isOwnersChoice(pass, demand.entry()) ? demand.withinCommitLimit() : demand)
                .toList());
        ports.observe(away.stream()
                .filter(entry -> placed.containsKey(entry.vm()) || pass.isMigrating(entry))
                .toList());
        List<ReturnStatus> next = new ArrayList<>();
        away.forEach(entry -> homes(pass, entry).forEach(home -> next.add(plan(pass, entry, home, due, placed))));
        statuses = List.copyOf(next);
    }

    public void observe(Pass pass) {
        pass.facts.hosts().forEach((id, host) -> observe(pass, id, host));
    }

    private void observe(Pass pass, HostId id, CellFacts.Host host) {
        if (host.health() == CellFacts.Health.FIT && !host.lacksStorage() && pass.reports.containsKey(id)) {
            sound.merge(
                    id,
                    new Sound(host.bootId(), pass.nowNs),
                    (old, now) -> Objects.equals(old.bootId, now.bootId) ? old : now);
        } else {
            sound.remove(id);
        }
        if (!host.disks().lost().isEmpty() || !pass.placer.vitals(id).isUntroubled()) {
            troubledNs.put(id, pass.nowNs);
        }
    }

    private static List<Home> homes(Pass pass, VmEntry entry) {
        return pass.catalog.origin(entry).awayFrom(entry).stream()
                .filter(home -> pass.facts.hosts().containsKey(home.host())
                        && !pass.facts.removed().contains(home.host()))
                .toList();
    }

    private ReturnStatus plan(Pass pass, VmEntry entry, Home home, Map<VmId, HostId> due, Map<VmId, HostId> placed) {
        Optional<String> notDue = whyNotDue(pass, entry, home);
        if (notDue.isPresent()) {
            return new ReturnStatus(entry, home.host(), State.STAYS, notDue.get());
        }
        if (entry.state() == VmEntry.State.STOPPED || pass.isMigrating(entry)) {
            return new ReturnStatus(entry, home.host(), State.RETURNING, "it is migrating");
        }
        HostId destination = placed.get(entry.vm());
        if (home.host().equals(destination)) {
            return new ReturnStatus(entry, home.host(), State.RETURNING, move(pass, entry, home.host()));
        }
        Optional<String> obstacle = obstacle(pass, entry, home);
        if (obstacle.isEmpty() && destination != null) {
            return new ReturnStatus(entry, home.host(), State.RETURNING, "it returns to " + destination + " instead");
        }
        String why = obstacle.or(() -> leftBehind(pass, entry, due))
                .or(() -> pass.placer.groupObjection(entry, home.host()).map(text -> home.host() + " " + text))
                .orElse("other VMs that return take its place on " + home.host());
        return new ReturnStatus(entry, home.host(), State.BLOCKED, why);
    }

    /** Says so if the VM's return would take it away from its keep-together group. */
    private static Optional<String> leftBehind(Pass pass, VmEntry entry, Map<VmId, HostId> due) {
        Optional<HostId> home = Optional.ofNullable(due.get(entry.vm()));
        List<VmEntry> group = pass.withPartners(entry);
        if (group.stream().anyMatch(vm -> pass.placer.cell.hostOf(vm.vm()).equals(home))) {
            return Optional.empty();
        }
        return group.stream()
                .filter(vm -> !home.equals(Optional.ofNullable(due.get(vm.vm()))))
                .findFirst()
                .map(vm -> "it would leave " + vm.profile().name() + " of "
                        + KeepTogether.named(pass.placer.cell.subject(entry))
                        + " behind; qf vm migrate moves the whole group");
    }

    private Optional<String> whyNotDue(Pass pass, VmEntry entry, Home home) {
        RecoverySettings.Moves moves = pass.settings.moves();
        boolean isWanted = switch (home.cause()) {
            case REQUESTED -> true;
            case MAINTENANCE -> moves.returnVms() != ReturnVms.NEVER;
            case FAILURE -> moves.returnVms() == ReturnVms.ALWAYS;
            case DECLINED -> false;
        };
        if (pass.unassigned.contains(entry.vm()) && !pass.isMigrating(entry)) {
            return Optional.of("its migration is being withdrawn");
        }
        if (pass.catalog.isDrained(home.host())) {
            return Optional.of(home.host() + " is drained");
        }
        if (MaintenanceStops.applyTo(pass.catalog, entry) && !isOwnersChoice(pass, entry)) {
            return Optional.of("its maintenance policy rules a migration out; use qf vm shutdown and qf vm start");
        }
        if (!isWanted) {
            return Optional.of("qf host return " + home.host() + " brings it back");
        }
        return home.cause() == VmOrigin.Cause.FAILURE
                        && stableNs(pass, home.host()) < moves.stableFor().toNanos()
                ? Optional.of("it returns once " + home.host() + " has been stable for "
                        + Phrases.roughly(moves.stableFor().toMillis()))
                : Optional.empty();
    }

    private static Optional<String> obstacle(Pass pass, VmEntry entry, Home home) {
        return immobility(pass, entry)
                .or(() -> Aborts.latest(entry)
                        .map(abort -> Aborts.worded(abort)
                                + (isOwnersChoice(pass, entry)
                                        ? "; qf vm migrate " + entry.profile().name()
                                        : "; qf host return")
                                + " " + home.host() + " tries again"))
                .or(() -> pass.placer
                        .objection(entry, VmFailure.Kind.MIGRATION, home.host(), !isOwnersChoice(pass, entry))
                        .map(why -> worded(entry, home.host(), why)));
    }

    /** Whether the move was asked for with {@code qf vm migrate} or a balance, and is no return. */
    private static boolean isOwnersChoice(Pass pass, VmEntry entry) {
        return pass.catalog.origin(entry).hasAssignedHome();
    }

    /** Why no migration of the VM should begin that could as well wait. */
    static Optional<String> immobility(Pass pass, VmEntry entry) {
        HostId source = entry.at().host();
        if (!pass.runs(entry)) {
            return Optional.of("it does not run");
        }
        if (pass.decision(entry.vm()) instanceof Decision.Stop) {
            return Optional.of("its guest is being shut down");
        }
        if (pass.decision(entry.vm()) instanceof Decision.Reset) {
            return Optional.of("its guest is being reset");
        }
        if (pass.isStuck(entry)) {
            return Optional.of("its qemu does not answer");
        }
        if (pass.facts.onHold()) {
            return Optional.of("the cell is on hold");
        }
        if (pass.facts.mayBeDown(entry) || !pass.reports.containsKey(source)) {
            return Optional.of("the agent of " + source + " does not answer");
        }
        // Only a host's own agent can end the permit of a VM that has left it.
        return pass.facts.permits().stream()
                .filter(permit -> permit.vm().equals(entry.vm()) && !pass.reports.containsKey(permit.destination()))
                .findFirst()
                .map(permit ->
                        permit.destination() + " still has permit " + permit.id() + ", and its agent does not answer");
    }

    /** An objection completes "the host ...", unless it is libvirt's error. */
    private static String worded(VmEntry entry, HostId host, String objection) {
        return entry.failures().stream().anyMatch(failure -> failure.reason().equals(objection))
                ? "its migration to " + host + " failed: " + objection
                : host + " " + objection;
    }

    /** Orders the migration if it is the VM's turn, and says what happens. */
    private String move(Pass pass, VmEntry entry, HostId home) {
        if (soundNs(pass, home) < SETTLE_NS) {
            return home + " has only just become ready";
        }
        if (arriving.getOrDefault(home, 0) >= MigrationTimes.AT_ONCE) {
            return "other VMs are on their way to " + home;
        }
        Migrations.Need need = isOwnersChoice(pass, entry) ? Migrations.Need.LEAVE : Migrations.Need.RETURN;
        Optional<String> wait = ports.objection(pass, entry, home)
                .or(() -> migrations.move(pass, entry, Optional.of(home), need).map(VmStatus::detail));
        if (wait.isEmpty()) {
            arriving.merge(home, 1, Integer::sum);
        }
        return wait.orElse("it is migrating");
    }

    private long soundNs(Pass pass, HostId host) {
        Sound since = sound.get(host);
        return since == null ? 0 : pass.nowNs - since.sinceNs;
    }

    private long stableNs(Pass pass, HostId host) {
        Long lastNs = troubledNs.get(host);
        return Math.min(soundNs(pass, host), lastNs == null ? Long.MAX_VALUE : pass.nowNs - lastNs);
    }
}
