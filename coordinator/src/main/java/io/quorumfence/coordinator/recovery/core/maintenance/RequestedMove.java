package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Optional;

/** Chooses the destination of a live migration that an operator asks for. The keep-together group goes along. */
public final class RequestedMove {
    private RequestedMove() {}

    /**
     * The statuses of the VM and then of its partners, each with its destination. Or one status that says why not.
     *
     * @param wanted empty for the best other host. The VM's own host keeps each VM of the group where it is
     */
    public static List<VmStatus> plan(Pass pass, VmEntry vm, Optional<HostId> wanted) {
        boolean stays = wanted.equals(Optional.of(vm.at().host()));
        List<VmEntry> group =
                pass.withPartners(vm).stream().map(VmEntry::cleared).toList();
        for (VmEntry entry : group) {
            Optional<String> obstacle = Optional.ofNullable(pass.migrations.get(entry.vm()))
                    .map(host -> "it is already migrating to " + host)
                    .or(() -> stays ? Optional.empty() : Returns.immobility(pass, entry))
                    .or(() -> Optional.of("its maintenance policy rules a migration out")
                            .filter(any -> !stays
                                    && !entry.vm().equals(vm.vm())
                                    && !wanted.equals(Optional.of(entry.at().host()))
                                    && MaintenanceStops.applyTo(pass.catalog, entry)));
            if (obstacle.isPresent()) {
                return refused(
                        vm,
                        entry.vm().equals(vm.vm())
                                ? obstacle.get()
                                : entry.profile().name() + " of its keep-together group cannot move: "
                                        + obstacle.get());
            }
        }
        if (stays) {
            return group.stream()
                    .map(entry -> VmStatuses.migrating(entry, entry.at().host()))
                    .toList();
        }
        // A group that is split meets on a partner's host if it can.
        Optional<HostId> destination = wanted.isPresent()
                ? choose(pass, group, wanted)
                : group.stream()
                        .map(entry -> entry.at().host())
                        .filter(host -> !host.equals(vm.at().host()))
                        .flatMap(host -> choose(pass, group, Optional.of(host)).stream())
                        .findFirst()
                        .or(() -> choose(pass, group, wanted));
        VmEntry first = group.get(0);
        return destination
                .map(host -> group.stream()
                        .map(entry -> VmStatuses.migrating(entry, host))
                        .toList())
                .or(() -> wanted.flatMap(host -> pass.placer
                        .objection(first, VmFailure.Kind.MIGRATION, host)
                        .or(() -> pass.placer.groupObjection(first, host))
                        .map(why -> refused(vm, host + " " + why))))
                .orElseGet(() -> List.of(Migrations.unmoved(pass, first)));
    }

    public static List<VmStatus> refused(VmEntry vm, String why) {
        return List.of(VmStatus.of(vm, VmStatus.Phase.BLOCKED, RecoveryRefusal.NOT_MIGRATED.code(), why));
    }

    private static Optional<HostId> choose(Pass pass, List<VmEntry> group, Optional<HostId> wanted) {
        List<Demand> demands = group.stream()
                .filter(entry -> !wanted.equals(Optional.of(entry.at().host())))
                .map(entry -> Demand.migration(entry)
                        .onlyTo(host -> wanted.orElse(host).equals(host)))
                .toList();
        return pass.placer.choose(demands).values().stream().findFirst();
    }
}
