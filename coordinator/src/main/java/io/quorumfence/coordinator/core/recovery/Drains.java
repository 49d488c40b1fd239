package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.VmOutlook.Phase;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Confirmations;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Live-migrates the VMs of drained hosts, a few at a time. */
final class Drains {
    private static final int AT_ONCE = 2;
    /** An order counts as under way until the agent's report can show it. This also spaces out retries. */
    private static final long ORDER_NS = TimeUnit.SECONDS.toNanos(3);

    private record Sent(Migrate order, long atNs) {}

    private final Map<VmId, Sent> sent = new TreeMap<>();
    private final Map<Long, Long> endedNs = new TreeMap<>();

    /** Reserves the destinations of migrations under way, before anything else is placed. */
    void reserve(Pass pass) {
        sent.values().removeIf(order -> pass.nowNs - order.atNs() > ORDER_NS);
        Stream.concat(
                        pass.reports.values().stream().flatMap(host -> host.capacity.migrations().stream()),
                        sent.values().stream().map(Sent::order))
                .forEach(order -> pass.catalog
                        .vm(order.vm())
                        .filter(entry -> runs(pass, entry) && !entry.at().host().equals(order.destination()))
                        .ifPresent(entry -> underWay(pass, entry, order.destination())));
    }

    void step(Pass pass, Confirmations confirmations) {
        endedNs.values().removeIf(atNs -> pass.nowNs - atNs > ORDER_NS);
        for (VmEntry entry :
                pass.inOrder(entry -> pass.catalog.isDrained(entry.at().host())
                        && runs(pass, entry)
                        && !pass.outlooks.containsKey(entry.vm()))) {
            HostId source = entry.at().host();
            long moving = pass.outlooks.values().stream()
                    .filter(vm -> vm.phase() == Phase.MIGRATING && vm.host().equals(source))
                    .count();
            Optional<HostId> destination = pass.placer.choose(entry, VmFailure.Kind.MIGRATION, Map.of());
            Optional<PermitView> open = pass.facts.permits().stream()
                    .filter(permit -> permit.vm().equals(entry.vm())
                            && !permit.destination().equals(source))
                    .findFirst();
            if (open.isPresent()) {
                awaitEnd(pass, entry, open.get());
            } else if (!pass.reports.containsKey(source)) {
                pass.show(VmOutlook.of(
                        entry, Phase.WAITING, "agent-silent", "the agent of " + source + " does not answer"));
            } else if (destination.isEmpty()) {
                pass.show(VmOutlook.of(
                        entry, Phase.BLOCKED, "not-migrated", pass.placer.objections(entry, VmFailure.Kind.MIGRATION)));
            } else if (moving >= AT_ONCE) {
                pass.show(VmOutlook.of(entry, Phase.WAITING, "throttled", "other VMs are migrating from " + source));
            } else if (!knows(confirmations, pass, destination.get(), entry)) {
                pass.show(VmOutlook.of(
                        entry, Phase.WAITING, "agent-silent", destination.get() + " has not checked the VM yet"));
            } else {
                // libvirt must keep refusing a VM whose disk is known to be local.
                Migrate order = new Migrate(
                        entry.vm(),
                        destination.get(),
                        pass.settings.migrationTransport(),
                        pass.settings.migrationPlane(),
                        pass.settings.migrationUnsafe()
                                && Optional.ofNullable(entry.machine())
                                        .map(Machine::sharesDisks)
                                        .orElse(entry.profile().pinned().isEmpty()));
                sent.put(entry.vm(), new Sent(order, pass.nowNs));
                pass.commands.add(new RecoveryCommand.MigrateVm(source, order));
                underWay(pass, entry, destination.get());
            }
        }
    }

    /** The hook would refuse every other destination while one that has failed still holds its reservation. */
    private void awaitEnd(Pass pass, VmEntry entry, PermitView permit) {
        if (permit.requestId().startsWith(Permit.MOVE_CLAIM)
                && entry.failuresOn(permit.destination(), VmFailure.Kind.MIGRATION) > 0
                && endedNs.putIfAbsent(permit.id(), pass.nowNs) == null) {
            pass.commands.add(new RecoveryCommand.EndReservation(permit.destination(), permit.id()));
        }
        pass.show(Restarts.outlook(
                entry, Phase.WAITING, "permit-open", permit.destination() + " still has permit " + permit.id()));
    }

    /** A host reports no flaw in a part that it has not heard of, and only a start is checked again. */
    private static boolean knows(Confirmations confirmations, Pass pass, HostId host, VmEntry entry) {
        return pass.isOlder(host)
                || entry.machine() == null
                || pass.catalog
                        .latestChange(entry.vm())
                        .filter(change -> !confirmations.has(host, change))
                        .isEmpty();
    }

    private static boolean runs(Pass pass, VmEntry entry) {
        return entry.state() == VmEntry.State.RUNNING && !pass.facts.isDown(entry);
    }

    private static void underWay(Pass pass, VmEntry entry, HostId destination) {
        pass.placer.reserve(entry, destination);
        pass.show(VmOutlook.of(entry, Phase.MIGRATING, "", "").to(destination));
    }
}
