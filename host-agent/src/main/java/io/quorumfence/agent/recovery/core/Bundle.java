package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Catalog entries with their definitions, as agents store and exchange them.
 *
 * @param sync null from an older agent
 * @param origins null if there are none
 */
public record Bundle(
        List<Vm> vms,
        List<Catalog.Policy> policies,
        List<Catalog.Drain> drains,
        Catalog.@Nullable Sync sync,
        @Nullable List<VmOrigin> origins) {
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

    /** Asks a peer for these VMs. */
    public record Request(List<VmId> vms) {}

    public static Bundle of(List<Vm> vms) {
        return new Bundle(vms, List.of(), List.of(), null);
    }

    public static Bundle of(Catalog.Sync sync) {
        return new Bundle(List.of(), List.of(), List.of(), sync);
    }

    public static Bundle of(VmOrigin origin) {
        return new Bundle(List.of(), List.of(), List.of(), null, List.of(origin));
    }
}
