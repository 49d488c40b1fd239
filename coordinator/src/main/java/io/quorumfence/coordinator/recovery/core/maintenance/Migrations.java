package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.placement.MigrationTimes;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Orders live migrations, a few at a time, and follows them. */
public final class Migrations {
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

    private final Map<VmId, Sent> sent = new TreeMap<>();
    private final Map<Long, Long> endedNs = new TreeMap<>();
    private final Map<VmId, Long> underWayNs = new TreeMap<>();

    /** Reserves the destinations of migrations under way, before anything else is placed. */
    public void reserve(Pass pass) {
        endedNs.values().removeIf(atNs -> pass.nowNs - atNs > ORDER_NS);
        sent.values().removeIf(order -> pass.nowNs - order.atNs() > ORDER_NS);
        Stream.concat(
                        pass.reports.values().stream().flatMap(host -> host.capacity.migrations().stream()),
                        sent.values().stream().map(Sent::order))
                .forEach(order -> pass.catalog
                        .vm(order.vm())
                        .filter(entry -> pass.runs(entry) && !entry.at().host().equals(order.destination()))
                        .ifPresent(entry -> underWay(pass, entry, order.destination())));
    }

    /** Whether a migration of the VM was under way in the last seconds. */
    boolean hasJustMoved(VmId vm) {
        return underWayNs.containsKey(vm);
    }

    /** Also after the last try, and when the fault is over: the reservation would delay a restart. */
    public void endReservations(Pass pass) {
        underWayNs.values().removeIf(atNs -> pass.nowNs - atNs > AFTERMATH_NS);
        for (PermitView permit : pass.facts.permits()) {
            pass.catalog
                    .vm(permit.vm())
                    .filter(entry -> pass.runs(entry)
                            && !pass.isMigrating(entry)
                            && (pass.decision(entry.vm()) instanceof Decision.Keep
                                    || pass.decision(entry.vm()) instanceof Decision.Leave))
                    .filter(entry -> entry.failuresOn(permit.destination(), VmFailure.Kind.MIGRATION) > 0)
                    .filter(entry -> underWayNs.containsKey(entry.vm()))
                    .ifPresent(entry -> pass.show(awaitEnd(pass, entry, permit)));
        }
    }

    /** Orders the migration, or returns why it does not begin now. */
    Optional<VmStatus> move(Pass pass, VmEntry entry, Optional<HostId> destination, Need need) {
        HostId source = entry.at().host();
        Optional<PermitView> open = pass.facts.permits().stream()
                .filter(permit ->
                        permit.vm().equals(entry.vm()) && !permit.destination().equals(source))
                .findFirst();
        if (open.isPresent()) {
            return Optional.of(awaitEnd(pass, entry, open.get()));
        } else if (!pass.reports.containsKey(source)) {
            return Optional.of(VmStatus.of(
                    entry,
                    Phase.WAITING,
                    ApiRefusal.AGENT_SILENT.code(),
                    "the agent of " + source + " does not answer"));
        } else if (destination.isEmpty()) {
            return Optional.of(unmoved(pass, entry));
        } else if (pass.migratingFrom(source).size() + stillEnding(pass, source) >= MigrationTimes.AT_ONCE) {
            return Optional.of(VmStatuses.queued(entry, "other VMs are migrating from " + source));
        } else if (!pass.knows(destination.get(), entry)) {
            return Optional.of(VmStatus.of(
                    entry,
                    Phase.WAITING,
                    ApiRefusal.AGENT_SILENT.code(),
                    destination.get() + " has not checked the VM yet"));
        }
        Optional<String> rival = LinkSharing.objection(pass, entry, destination.get());
        if (rival.isEmpty()) {
            order(pass, entry, destination.get(), need);
        }
        return rival.map(why -> VmStatuses.queued(entry, why));
    }

    /** A VM shows on its destination before its source has ended the job. That agent would refuse a further order. */
    private static long stillEnding(Pass pass, HostId source) {
        return Stream.ofNullable(pass.reports.get(source))
                .flatMap(host -> host.capacity.migrations().stream())
                .filter(order -> pass.catalog
                        .vm(order.vm())
                        .filter(entry -> !entry.at().host().equals(source))
                        .isPresent())
                .count();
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
                new Migrate.Limits(pass.settings.moves().maxPause().toMillis(), need.stallMs));
        sent.put(entry.vm(), new Sent(order, pass.nowNs));
        pass.commands.add(new RecoveryCommand.MigrateVm(source, order));
        underWay(pass, entry, destination);
        pass.show(VmStatuses.migrating(entry, destination));
    }

    /** The hook would refuse every other destination while one that has failed still holds its reservation. */
    private VmStatus awaitEnd(Pass pass, VmEntry entry, PermitView permit) {
        if (permit.requestId().startsWith(Permit.MOVE_CLAIM)
                && entry.failuresOn(permit.destination(), VmFailure.Kind.MIGRATION) > 0
                && endedNs.putIfAbsent(permit.id(), pass.nowNs) == null) {
            pass.commands.add(new RecoveryCommand.EndReservation(permit.destination(), permit.id()));
        }
        return VmStatuses.withLastFailure(
                entry,
                Phase.WAITING,
                RecoveryRefusal.PERMIT_OPEN.code(),
                permit.destination() + " still has permit " + permit.id());
    }

    private void underWay(Pass pass, VmEntry entry, HostId destination) {
        underWayNs.put(entry.vm(), pass.nowNs);
        pass.placer.cell.reserve(entry, VmFailure.Kind.MIGRATION, destination);
        pass.migrations.putIfAbsent(entry.vm(), destination);
    }

    static VmStatus unmoved(Pass pass, VmEntry entry) {
        return Aborts.latest(entry)
                .map(abort -> VmStatus.of(
                        entry, Phase.BLOCKED, RecoveryRefusal.MIGRATION_ABORTED.code(), Aborts.worded(abort)))
                .orElseGet(() -> VmStatus.of(
                        entry,
                        Phase.BLOCKED,
                        RecoveryRefusal.NOT_MIGRATED.code(),
                        pass.placer.objections(entry, VmFailure.Kind.MIGRATION)));
    }
}
