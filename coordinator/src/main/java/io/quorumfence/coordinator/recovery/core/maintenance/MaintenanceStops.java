package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy.Maintenance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Shuts down the guests that leave a host without a migration, by their policy {@code maintenance}. It never forces
 * one. {@link PlannedWaits} and {@link Restarts} then start them again.
 */
public final class MaintenanceStops {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(3);

    private final Map<VmId, Long> repeatNs = new HashMap<>();
    private final Map<VmId, HostId> reserved = new HashMap<>();

    public static boolean applyTo(Catalog catalog, VmEntry entry) {
        return catalog.policy(entry).maintenanceOrDefault() != Maintenance.MIGRATE;
    }

    private static boolean restarts(Pass pass, VmEntry entry) {
        return pass.catalog.policy(entry).maintenanceOrDefault() == Maintenance.RESTART;
    }

    /** Empty for a VM that needs no other host. */
    static Optional<Demand> demand(Pass pass, VmEntry entry) {
        return restarts(pass, entry) && objection(pass, entry).isEmpty()
                ? Optional.of(elsewhere(entry))
                : Optional.empty();
    }

    private static Demand elsewhere(VmEntry entry) {
        return Demand.elsewhere(entry, VmFailure.Kind.START, entry.at().host());
    }

    public boolean isUnderWay(Pass pass, VmEntry entry) {
        return pass.isBeingEmptied(entry.at().host())
                && !pass.facts.isDown(entry)
                && (PlannedStop.RESTART.marks(entry)
                        || pass.nowNs <= repeatNs.getOrDefault(entry.vm(), Long.MIN_VALUE)
                        || asked(pass, entry).filter(guest -> !guest.overdue()).isPresent());
    }

    /** Keeps the room of each guest that has been asked, until it counts as down and its restart takes over. */
    public void reserve(Pass pass) {
        repeatNs.values().removeIf(atNs -> pass.nowNs > atNs);
        List<VmEntry> stopping = pass.inOrder(entry -> pass.stops(entry, Decision.Cause.MAINTENANCE));
        Map<VmId, HostId> destinations = pass.placer.place(stopping.stream()
                .filter(entry -> restarts(pass, entry))
                .map(entry -> elsewhere(entry).keeping(Optional.ofNullable(reserved.get(entry.vm()))))
                .toList());
        reserved.clear();
        reserved.putAll(destinations);
        stopping.forEach(entry -> showStopping(pass, entry));
    }

    /** @param leaving each after the VMs that it starts after */
    void step(Pass pass, List<VmEntry> leaving, Map<VmId, HostId> destinations) {
        for (int i = leaving.size() - 1; i >= 0; i--) {
            VmEntry entry = leaving.get(i);
            Optional<HostId> destination = Optional.ofNullable(destinations.get(entry.vm()));
            blocked(pass, entry, destination)
                    .or(() -> asked(pass, entry).map(guest -> ignored(entry, guest)))
                    .or(() -> delay(pass, entry, destination).map(why -> VmStatuses.queued(entry, why)))
                    .ifPresentOrElse(pass::show, () -> order(pass, entry, destination));
        }
    }

    /** What a drain would do with the VM. */
    static VmStatus plan(Pass pass, VmEntry entry, Optional<HostId> destination) {
        return blocked(pass, entry, destination)
                .or(() -> destination.map(host -> VmStatus.of(
                                entry,
                                Phase.STARTING,
                                RecoveryRefusal.MAINTENANCE_RESTART.code(),
                                "it shuts down, and starts again on " + host)
                        .to(host)))
                .orElseGet(() -> VmStatus.of(
                        entry,
                        Phase.LEFT_ALONE,
                        RecoveryRefusal.MAINTENANCE_STOP.code(),
                        "it shuts down, and starts again when " + entry.at().host() + " is back in service"));
    }

    private void order(Pass pass, VmEntry entry, Optional<HostId> destination) {
        repeatNs.put(entry.vm(), pass.nowNs + REPEAT_NS);
        destination.ifPresent(host -> reserved.put(entry.vm(), host));
        pass.commands.add(new RecoveryCommand.Tell<>(
                entry.at().host(),
                StopCalls.STOP,
                new StopCalls.Stop(
                        entry.vm(),
                        entry.at(),
                        StopCalls.DEFAULT_DEADLINE_MS,
                        false,
                        restarts(pass, entry) ? PlannedStop.RESTART : PlannedStop.MAINTENANCE)));
        showStopping(pass, entry);
    }

    private void showStopping(Pass pass, VmEntry entry) {
        VmStatus status = VmStatuses.stopping(
                entry,
                Phase.WAITING,
                asked(pass, entry).map(StopCalls.Asked::trouble).orElse(""));
        pass.show(Optional.ofNullable(reserved.get(entry.vm())).map(status::to).orElse(status));
    }

    private static Optional<VmStatus> blocked(Pass pass, VmEntry entry, Optional<HostId> destination) {
        return objection(pass, entry)
                .or(() -> restarts(pass, entry) && destination.isEmpty()
                        ? Optional.of(
                                "no other host could start it: " + pass.placer.objections(entry, VmFailure.Kind.START))
                        : Optional.empty())
                .map(why -> VmStatus.of(
                        entry, Phase.BLOCKED, RecoveryRefusal.NOT_STOPPED.code(), "it keeps running, because " + why));
    }

    /** Why recovery could not stop the VM, or not start it again. */
    private static Optional<String> objection(Pass pass, VmEntry entry) {
        if (pass.facts.ignored().contains(entry.vm())) {
            return Optional.of("nothing would start it again while its class is ignore");
        }
        if (!pass.reports.containsKey(entry.at().host())) {
            return Optional.of("the agent of " + entry.at().host() + " is silent");
        }
        return Optional.ofNullable(entry.machine())
                .map(Machine::hold)
                .map(hold -> "it would be held afterwards: " + hold.why());
    }

    private static Optional<String> delay(Pass pass, VmEntry entry, Optional<HostId> destination) {
        return destination
                .filter(host -> !pass.knows(host, entry))
                .map(host -> host + " has not checked the VM yet")
                .or(() -> pass.statuses().stream()
                        .filter(vm -> vm.phase() == Phase.WAITING
                                && pass.catalog.dependencies().of(vm.vm()).contains(entry))
                        .flatMap(vm -> pass.catalog.vm(vm.vm()).stream())
                        .filter(other -> pass.runs(other) && applyTo(pass.catalog, other))
                        .map(other -> "it shuts down after " + other.profile().name())
                        .findFirst());
    }

    private static VmStatus ignored(VmEntry entry, StopCalls.Asked guest) {
        return VmStatus.of(
                entry,
                Phase.BLOCKED,
                RecoveryRefusal.SHUTDOWN_IGNORED.code(),
                "its guest has not shut down within 5 minutes" + VmStatuses.libvirtSays(guest.trouble()));
    }

    private static Optional<StopCalls.Asked> asked(Pass pass, VmEntry entry) {
        return pass.asked(entry).filter(StopCalls.Asked::restarts);
    }
}
