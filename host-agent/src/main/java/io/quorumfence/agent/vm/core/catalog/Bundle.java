package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Catalog entries with their definitions, as agents store and exchange them.
 *
 * @param origins null if there are none
 * @param stored null if there are none
 */
public record Bundle(
        List<Vm> vms,
        List<Catalog.Policy> policies,
        List<Catalog.Drain> drains,
        Catalog.@Nullable Sync sync,
        @Nullable List<VmOrigin> origins,
        @Nullable List<Stored> stored) {
    public Bundle(
            List<Vm> vms,
            List<Catalog.Policy> policies,
            List<Catalog.Drain> drains,
            Catalog.@Nullable Sync sync,
            @Nullable List<VmOrigin> origins) {
        this(vms, policies, drains, sync, origins, null);
    }

    public Bundle(
            List<Vm> vms, List<Catalog.Policy> policies, List<Catalog.Drain> drains, Catalog.@Nullable Sync sync) {
        this(vms, policies, drains, sync, null);
    }

    /**
     * An entry and its definition.
     *
     * @param definition null once the owner has stopped the VM
     */
    public record Vm(VmEntry entry, @Nullable Definition definition) {}

    /** One host's copy of a stopped VM. Its definition is null once the copy cannot be started any more. */
    public record Stored(
            VmId vm, StoredVm.Copy copy, @Nullable Definition definition) {}

    public List<Stored> storedOrNone() {
        return Objects.requireNonNullElse(stored, List.of());
    }

    /** Whether both have the same rows, apart from those about hosts' progress, whichever release wrote them. */
    public boolean hasRowsOf(Bundle other) {
        return content().equals(other.content());
    }

    private List<List<?>> content() {
        return List.of(
                vms,
                policies,
                drains,
                Objects.requireNonNullElse(origins, List.of()),
                storedOrNone(),
                sync == null ? List.of() : sync.announced(),
                sync == null ? List.of() : sync.begun());
    }

    /** The VMs' rows without their definitions. */
    public Catalog.Changes rows() {
        List<StoredVm> copies = storedOrNone().stream()
                .map(one -> new StoredVm(one.vm, List.of(one.copy)))
                .toList();
        return new Catalog.Changes(
                vms.stream().map(Vm::entry).toList(),
                List.of(),
                List.of(),
                sync,
                null,
                null,
                new InventoryCalls.Changes(copies, List.of()));
    }

    /** Asks a peer for these VMs. */
    public record Request(List<VmId> vms) {}

    public static Bundle of(List<Vm> vms) {
        return new Bundle(vms, List.of(), List.of(), null);
    }

    public static Bundle of(VmOrigin origin) {
        return new Bundle(List.of(), List.of(), List.of(), null, List.of(origin));
    }
}
