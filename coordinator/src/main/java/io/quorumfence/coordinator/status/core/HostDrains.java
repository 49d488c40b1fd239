package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells how far the drain of each host is, and records its steps as events. */
final class HostDrains {
    private static final String KIND = "drain";

    /** @param state as in {@link HostCondition#drain} */
    record Progress(String state, List<VmRef> remaining) {
        static final Progress NONE = new Progress("", List.of());
    }

    private final Map<HostId, String> toldFacts = new HashMap<>();
    private final Map<HostId, Long> toldOrders = new HashMap<>();
    private final List<CellEvent> changes = new ArrayList<>();

    /** A host is drained only if it says now that it has no VM, or is proven to have none. */
    static Progress of(HostAssessment host, CellView view, Planner planner, Collection<VmCondition> all) {
        if (!planner.catalog().isDrained(host.host())) {
            return Progress.NONE;
        }
        List<VmCondition> vms = all.stream()
                .filter(vm ->
                        vm.host().equals(host.host().value()) && vm.state().compareTo(VmState.WAITING) <= 0)
                .toList();
        boolean isEmpty = host.proof().isPresent()
                || host.hasEnded()
                || host.own()
                        .filter(own -> own.own().complete() && own.own().vms().isEmpty())
                        .isPresent();
        Set<String> stuck = planner.statuses().stream()
                .filter(status -> status.host().equals(host.host()) && VmConditions.staysDown(status))
                .map(status -> status.vm().toString())
                .collect(Collectors.toSet());
        Predicate<VmCondition> blocks = vm -> view.isDisabled() || vm.cannotWrite() || stuck.contains(vm.vm());
        return new Progress(
                vms.stream().anyMatch(blocks)
                        ? HostCondition.BLOCKED
                        : vms.isEmpty() && isEmpty ? HostCondition.DRAINED : HostCondition.DRAINING,
                vms.stream()
                        .sorted(Comparator.comparing(vm -> !blocks.test(vm)))
                        .map(vm -> new VmRef(vm.vm(), vm.name()))
                        .toList());
    }

    /** For a host that has a drain. The first of its remaining VMs is one that blocks, if any does. */
    static Finding finding(HostCondition host, Collection<VmCondition> all) {
        String name = host.host();
        if (host.drain().equals(HostCondition.DRAINED)) {
            String until = host.drainedForReboot() ? "qf cell reboot has finished with it." : "qf host resume.";
            return Harm.DRAINED.found(name + " is drained until " + until, "", name, List.of());
        }
        List<String> ids = host.remaining().stream().map(VmRef::vm).toList();
        List<VmCondition> vms = all.stream()
                .filter(vm -> vm.host().equals(name) && ids.contains(vm.vm()))
                .sorted(Comparator.comparingInt(vm -> ids.indexOf(vm.vm())))
                .toList();
        if (host.drain().equals(HostCondition.DRAINING)) {
            return Harm.DRAINING.found(name + " is being drained. " + left(host), "", name, vms);
        }
        VmCondition first = vms.get(0);
        String why =
                vms.size() == 1 || first.reason().isEmpty() ? first.reason() : first.name() + ": " + first.reason();
        return Harm.DRAIN_BLOCKED.found(
                Phrases.joined("The drain of " + name + " is blocked.", left(host), why), first.nextStep(), name, vms);
    }

    /** What an unfinished drain waits for. */
    static String left(HostCondition host) {
        List<String> names = host.remaining().stream().map(VmRef::name).toList();
        return names.isEmpty()
                ? "It is not known yet whether " + host.host() + " is empty."
                : Phrases.vms(names.size(), "has", "have") + " yet to leave: " + Phrases.some(names) + ".";
    }

    /** A new process tells the latest order again, and the history knows it by its revision. */
    void next(Map<HostId, HostCondition> hosts, Catalog catalog, Collection<VmCondition> vms, long nowMs) {
        hosts.forEach((id, host) -> catalog.drain(id).ifPresent(order -> {
            String named = "drain " + order.revision();
            if (!Objects.equals(toldOrders.put(id, order.revision()), order.revision())) {
                String text = (order.by().equals("unknown") ? "An operator" : order.by())
                        + (order.drained() ? " asked to drain " : " ended the drain of ") + id
                        + (order.why().isEmpty() ? "" : " (" + order.why() + ")") + ".";
                tell(id, text, named, Math.min(order.revision(), nowMs));
            }
            String fact = named + " " + host.drain();
            boolean isOutcome =
                    host.drain().equals(HostCondition.BLOCKED) || host.drain().equals(HostCondition.DRAINED);
            if (isOutcome && !fact.equals(toldFacts.put(id, fact))) {
                tell(id, finding(host, vms).text(), fact, null);
            }
        }));
    }

    private void tell(HostId host, String text, String fact, @Nullable Long atMs) {
        changes.add(
                new CellEvent(KIND, host, null, text, List.of(Evidence.of(Evidence.CATALOG, host, fact)), null, atMs));
    }

    /** Those since the last call, oldest first. */
    List<CellEvent> takeChanges() {
        List<CellEvent> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }
}
