package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One VM that needs a host.
 *
 * @param move START or MIGRATION
 * @param among the hosts that the caller accepts
 * @param isOwn the hosts that have had the VM before, which take it back beyond the commit limit
 * @param refusals how often each host has refused this coordinator
 * @param kept the VM gets this host unless another VM would then find none
 */
public record Demand(
        VmEntry entry,
        VmFailure.Kind move,
        Predicate<HostId> among,
        Predicate<HostId> isOwn,
        Map<HostId, Integer> refusals,
        Optional<HostId> kept) {
    public static Demand start(VmEntry entry) {
        return new Demand(
                entry, VmFailure.Kind.START, host -> true, entry.at().host()::equals, Map.of(), Optional.empty());
    }

    public static Demand migration(VmEntry entry) {
        return elsewhere(entry, VmFailure.Kind.MIGRATION, entry.at().host());
    }

    public static Demand elsewhere(VmEntry entry, VmFailure.Kind move, HostId source) {
        return new Demand(entry, move, host -> !host.equals(source), host -> false, Map.of(), Optional.empty());
    }

    public Demand onlyTo(Predicate<HostId> hosts) {
        return new Demand(entry, move, among.and(hosts), isOwn, refusals, kept);
    }

    public Demand withinCommitLimit() {
        return new Demand(entry, move, among, host -> false, refusals, kept);
    }

    public Demand backTo(HostId home) {
        return new Demand(entry, move, home::equals, home::equals, refusals, kept);
    }

    public Demand refusedBy(Map<HostId, Integer> counts) {
        return new Demand(entry, move, among, isOwn, counts, kept);
    }

    public Demand keeping(Optional<HostId> host) {
        return new Demand(entry, move, among, isOwn, refusals, host);
    }

    int refusalsBy(HostId host) {
        return refusals.getOrDefault(host, 0) + entry.failuresOn(host, VmFailure.Kind.REFUSED);
    }

    public VmId vm() {
        return entry.vm();
    }
}
