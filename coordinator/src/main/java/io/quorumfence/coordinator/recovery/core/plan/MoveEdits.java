package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Edit;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmOrigin.Cause;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Turns an operator's commands to move VMs into edits of the catalog. Each also forgets failed migrations. Pure. */
public final class MoveEdits {
    private MoveEdits() {}

    /**
     * Drains or resumes a host.
     *
     * @param returnVms at a resume, whether the VMs return that left for the maintenance
     */
    public static Edit drain(Catalog catalog, Catalog.Drain drain, boolean returnVms) {
        Set<Cause> causes = returnVms ? Set.of(Cause.MAINTENANCE, Cause.REQUESTED) : Set.of(Cause.MAINTENANCE);
        List<VmOrigin> origins = drain.drained()
                ? List.of()
                : marked(catalog, drain.host(), causes, returnVms ? Cause.REQUESTED : Cause.DECLINED);
        return edit(catalog, List.of(drain), origins);
    }

    /** Returns all VMs that recovery has moved away from the host. */
    public static Edit returnTo(Catalog catalog, HostId host) {
        return edit(catalog, List.of(), marked(catalog, host, Set.of(Cause.values()), Cause.REQUESTED));
    }

    /** Makes the destination of each status the only home of its VM. */
    public static Edit assign(Catalog catalog, List<VmStatus> plan) {
        return edit(catalog, List.of(), assigned(catalog, plan));
    }

    /** The same for a balance, which must remember an aborted migration so that its next run leaves the guest alone. */
    public static Edit balance(Catalog catalog, List<VmStatus> plan) {
        return new Edit(List.of(), List.of(), List.of(), null, null, assigned(catalog, plan));
    }

    private static List<VmOrigin> assigned(Catalog catalog, List<VmStatus> plan) {
        return plan.stream()
                .flatMap(vm -> catalog
                        .vm(vm.vm())
                        .map(entry -> catalog.origin(entry).assigned(entry, Objects.requireNonNull(vm.destination())))
                        .stream())
                .toList();
    }

    /** Includes a VM that is still on its way out. */
    private static List<VmOrigin> marked(Catalog catalog, HostId host, Set<Cause> causes, Cause next) {
        return catalog.origins().stream()
                .filter(origin -> origin.homes().stream()
                        .anyMatch(home -> home.host().equals(host) && causes.contains(home.cause())))
                .map(origin -> origin.withCause(host, next))
                .toList();
    }

    private static Edit edit(Catalog catalog, List<Catalog.Drain> drains, List<VmOrigin> origins) {
        List<VmId> failed = catalog.wanted().stream()
                .filter(entry -> entry.lastFailure()
                        .filter(failure -> failure.kind() == VmFailure.Kind.MIGRATION)
                        .isPresent())
                .filter(entry -> drains.stream()
                                .anyMatch(
                                        drain -> drain.host().equals(entry.at().host()))
                        || origins.stream().anyMatch(origin -> origin.vm().equals(entry.vm())))
                .map(VmEntry::vm)
                .toList();
        return new Edit(List.of(), drains, failed, null, null, origins.isEmpty() ? null : origins);
    }
}
