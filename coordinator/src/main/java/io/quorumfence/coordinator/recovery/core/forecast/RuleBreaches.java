package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.KeepTogether;
import io.quorumfence.coordinator.recovery.core.placement.Occupancy;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRules;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells operators which running VMs break their placement rules, and finds the contradictions with other VMs' rules for
 * which {@code qf vm policy} is refused.
 */
public final class RuleBreaches {
    /** A host goes on listing a VM for a moment after it has left. */
    private static final long ALERT_NS = TimeUnit.SECONDS.toNanos(3);

    private Map<VmId, Long> strictSinceNs = Map.of();
    private List<String> lasting = List.of();

    /** Adds the rules that a running VM breaks to its status. */
    public void step(Pass pass, List<ReturnStatus> returns) {
        Set<VmId> moving = returns.stream()
                .filter(vm -> vm.state() == ReturnStatus.State.RETURNING)
                .map(vm -> vm.entry().vm())
                .collect(Collectors.toCollection(HashSet::new));
        pass.statuses().stream()
                .filter(vm -> vm.phase() == Phase.MIGRATING || vm.phase() == Phase.WAITING)
                .forEach(vm -> moving.add(vm.vm()));
        Map<VmId, Long> sinceNs = new HashMap<>();
        List<String> names = new ArrayList<>();
        Occupancy cell = pass.placer.cell;
        for (VmEntry entry : pass.catalog.wanted()) {
            Subject vm = cell.subject(entry);
            VmStatus shown = PlacementRules.anyAppliesTo(vm.policy())
                    ? pass.status(entry.vm()).orElse(null)
                    : null;
            if (shown == null
                    || shown.phase() != Phase.RUNNING
                    || cell.group(vm).stream().anyMatch(one -> moving.contains(one.vm()))) {
                continue;
            }
            List<String> strict = of(vm, entry.at().host(), cell, true);
            if (!strict.isEmpty()
                    && pass.nowNs - sinceNs.computeIfAbsent(vm.vm(), id -> strictSinceNs.getOrDefault(id, pass.nowNs))
                            >= ALERT_NS) {
                names.add(vm.name());
            }
            pass.show(with(
                    with(shown, RecoveryRefusal.RULE_BROKEN, strict),
                    RecoveryRefusal.RULE_YIELDED,
                    of(vm, entry.at().host(), cell, false)));
        }
        strictSinceNs = sinceNs;
        lasting = names.stream().sorted().toList();
    }

    /** The names of the VMs that have broken a strict rule for some seconds. */
    public List<String> lasting() {
        return lasting;
    }

    /** The strict or the other rules that the VM breaks on this host. A contradiction in the XML counts as strict. */
    static List<String> of(Subject vm, HostId host, Occupancy cell, boolean strict) {
        Optional<String> contradiction = strict
                ? cell.groupContradiction(vm).or(() -> PlacementRules.anyContradiction(List.of(vm)))
                : Optional.empty();
        return Stream.concat(
                        contradiction.map(why -> "its rules contradict each other: " + why).stream(),
                        PlacementRules.ALL.stream()
                                .filter(rule -> rule.appliesTo(vm.policy())
                                        && strict == (rule.strength() == PlacementRule.Strength.STRICT))
                                .flatMap(rule -> rule.breach(vm, host, cell).stream()))
                .toList();
    }

    public static Optional<String> newContradiction(Catalog catalog, VmId vm, VmPolicy operators) {
        return catalog.described(vm)
                .flatMap(entry -> contradiction(
                                catalog, new Subject(entry, operators.over(Catalog.declaredPolicy(entry))))
                        .filter(why -> !contradiction(catalog, new Subject(entry, catalog.policy(entry)))
                                .equals(Optional.of(why))));
    }

    private static Optional<String> contradiction(Catalog catalog, Subject changed) {
        List<Subject> all = Stream.concat(
                        Stream.of(changed),
                        Stream.concat(
                                        catalog.wanted().stream(),
                                        catalog.stopped().stream().flatMap(vm -> catalog.described(vm).stream()))
                                .filter(entry -> !entry.vm().equals(changed.vm()))
                                .map(entry -> new Subject(entry, catalog.policy(entry))))
                .toList();
        return PlacementRules.anyContradiction(List.of(changed))
                .or(() -> Optional.ofNullable(KeepTogether.groups(all).get(changed.vm()))
                        .flatMap(PlacementRules::anyContradiction));
    }

    private static VmStatus with(VmStatus vm, RecoveryRefusal code, List<String> breaches) {
        if (breaches.isEmpty()) {
            return vm;
        }
        boolean keepsCode = !vm.code().isEmpty() && !vm.code().equals(VmStatus.OLDER_AGENT);
        String detail = (keepsCode ? vm.detail() + "; " : "") + String.join("; ", breaches);
        return new VmStatus(
                vm.vm(), vm.name(), vm.host(), vm.phase(), null, keepsCode ? vm.code() : code.code(), detail);
    }
}
