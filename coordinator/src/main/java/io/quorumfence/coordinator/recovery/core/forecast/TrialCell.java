package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.maintenance.Aborts;
import io.quorumfence.coordinator.recovery.core.placement.Batch;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.placement.KeepTogether;
import io.quorumfence.coordinator.recovery.core.placement.Occupancy;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRules;
import io.quorumfence.coordinator.recovery.core.placement.PreferredHosts;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A cell in which a balance tries migrations and takes them back. */
final class TrialCell {
    /** No number of weaker breaches outweighs a stronger one. */
    private static final Map<PlacementRule.Strength, Long> WEIGHTS = Map.of(
            PlacementRule.Strength.STRICT,
            1L << 40,
            PlacementRule.Strength.SOFT,
            1L << 20,
            PlacementRule.Strength.WISH,
            1L);

    /** One running VM, or those of a keep-together group. */
    static final class Unit {
        final List<Subject> vms;
        final long sizeMiB;
        final boolean hasRules;

        private Unit(List<Subject> vms) {
            this.vms = vms;
            sizeMiB = vms.stream()
                    .mapToLong(vm -> vm.entry().profile().memoryMiB())
                    .sum();
            hasRules = vms.stream().anyMatch(vm -> PlacementRules.anyAppliesTo(vm.policy()));
        }

        String name() {
            return PlacementRule.names(vms);
        }
    }

    /** @param from the earlier host of each of the unit's VMs */
    private record Step(Unit unit, List<HostId> from, HostId to, String why) {}

    final Pass pass;
    final Occupancy cell;

    /** The smallest first. */
    final List<Unit> units;

    private final Map<VmId, String> immobile = new HashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private long work;

    TrialCell(Pass pass) {
        this.pass = pass;
        cell = pass.placer.cell;
        Map<VmId, List<Subject>> groups = new LinkedHashMap<>();
        for (VmEntry entry : pass.inOrder(pass::runs)) {
            Subject vm = cell.subject(entry);
            groups.computeIfAbsent(cell.group(vm).get(0).vm(), any -> new ArrayList<>())
                    .add(vm);
            immobility(vm).ifPresent(why -> immobile.put(vm.vm(), why));
        }
        units = groups.values().stream()
                .map(Unit::new)
                .sorted(Comparator.comparingLong(unit -> unit.sizeMiB))
                .toList();
    }

    private Optional<String> immobility(Subject vm) {
        VmEntry entry = vm.entry();
        if (pass.facts.ignored().contains(vm.vm())) {
            return Optional.of("its class is ignore");
        }
        if (vm.policy().maintenanceOrDefault() != VmPolicy.Maintenance.MIGRATE) {
            return Optional.of("its maintenance policy says that it does not migrate");
        }
        if (entry.crashes() > 0 || pass.ailing(entry).isPresent()) {
            return Optional.of("its guest has lately crashed or hung");
        }
        if (!pass.placer.available().contains(entry.at().host())) {
            return Optional.of("its host is not in service");
        }
        return pass.catalog.origin(entry).awayFrom(entry).stream()
                .filter(home -> pass.catalog.isDrained(home.host()))
                .map(home -> "it is away for the maintenance of " + home.host())
                .findFirst()
                .or(() -> Aborts.latest(entry)
                        .map(abort -> Aborts.worded(abort) + "; qf vm retry " + vm.name() + " allows another try"));
    }

    /** Why a balance leaves the VM where it is. */
    Optional<String> whyImmobile(Subject vm) {
        return Optional.ofNullable(immobile.get(vm.vm()));
    }

    HostId hostOf(Subject vm) {
        return cell.hostOf(vm.vm()).orElseThrow();
    }

    /** Empty for a group that is split. */
    Optional<HostId> hostOf(Unit unit) {
        HostId first = hostOf(unit.vms.get(0));
        return unit.vms.size() == 1 || movers(unit, first).isEmpty() ? Optional.of(first) : Optional.empty();
    }

    List<Unit> on(HostId host) {
        work += units.size() / 10;
        return units.stream()
                .filter(unit -> hostOf(unit).equals(Optional.of(host)))
                .toList();
    }

    List<Subject> movers(Unit unit, HostId to) {
        return unit.vms.stream().filter(vm -> !hostOf(vm).equals(to)).toList();
    }

    /** How far the unit is from its rules now. */
    long cost(Unit unit) {
        return hostOf(unit).map(host -> cost(unit, host)).orElse(Long.MAX_VALUE);
    }

    /** The same if all its VMs ran on this host. */
    long cost(Unit unit, HostId host) {
        long cost = 0;
        for (Subject vm : unit.hasRules ? unit.vms : List.<Subject>of()) {
            for (PlacementRule rule : PlacementRules.ALL) {
                cost += rule == KeepTogether.RULE
                        ? 0
                        : WEIGHTS.getOrDefault(rule.strength(), 0L) * rule.cost(vm, host, cell);
            }
        }
        return cost;
    }

    /** False if the unit would be no better off on the host even if it had it to itself. */
    boolean couldImprove(Unit unit, HostId host) {
        return unit.vms.stream()
                        .mapToLong(vm -> PreferredHosts.RULE.cost(vm, host, cell))
                        .sum()
                < cost(unit);
    }

    /** The best of these hosts for a unit that is not split. */
    Optional<HostId> best(Unit unit, Predicate<HostId> among) {
        return choose(unit.vms, among);
    }

    boolean mayMove(Unit unit, HostId to) {
        return choose(movers(unit, to), to::equals).isPresent();
    }

    /** A VM that need not move goes to no host on which it would lack anything. */
    private Optional<HostId> choose(List<Subject> vms, Predicate<HostId> among) {
        if (vms.stream().anyMatch(vm -> immobile.containsKey(vm.vm()))) {
            return Optional.empty();
        }
        return place(vms.stream()
                        .map(vm -> Demand.elsewhere(vm.entry(), VmFailure.Kind.MIGRATION, hostOf(vm))
                                .onlyTo(among)
                                .onlyTo(host -> !pass.placer.isSlowFor(vm.entry(), host)
                                        && !pass.placer
                                                .report(host)
                                                .isSecondBest(vm.entry(), VmFailure.Kind.MIGRATION)))
                        .toList())
                .values()
                .stream()
                .findFirst();
    }

    /** A dry run of placement. */
    Map<VmId, HostId> place(List<Demand> demands) {
        Batch batch = new Batch(pass.placer, demands);
        work += batch.work() + pass.placer.available().size() + 10L * demands.size();
        return batch.destinations();
    }

    /** Grows with the time spent, by about one for each check of a VM against a host. */
    long work() {
        return work;
    }

    void move(Unit unit, HostId to, String why) {
        steps.add(new Step(unit, unit.vms.stream().map(this::hostOf).toList(), to, why));
        movers(unit, to).forEach(vm -> cell.move(vm.entry(), to));
    }

    /** The number of moves so far, for {@link #undo}. */
    int mark() {
        return steps.size();
    }

    void undo(int mark) {
        while (steps.size() > mark) {
            Step last = steps.remove(steps.size() - 1);
            for (int i = 0; i < last.from.size(); i++) {
                cell.move(last.unit.vms.get(i).entry(), last.from.get(i));
            }
        }
    }

    /** Reaches the same result with fewer moves, where a unit that moves twice can go directly. */
    void shorten() {
        for (int first = 0; first < steps.size(); first++) {
            for (int second = first + 1; second < steps.size(); second++) {
                if (steps.get(first).unit.equals(steps.get(second).unit)) {
                    first -= merge(first, second) ? 1 : 0;
                    break;
                }
            }
        }
    }

    private boolean merge(int first, int second) {
        List<Step> all = List.copyOf(steps.subList(first, steps.size()));
        Step direct = new Step(all.get(0).unit, List.of(), steps.get(second).to, all.get(0).why);
        for (int at : List.of(0, second - first - 1)) {
            List<Step> fewer = new ArrayList<>(all.subList(1, all.size()));
            fewer.remove(second - first - 1);
            fewer.add(at, direct);
            undo(first);
            if (replay(fewer)) {
                return true;
            }
        }
        undo(first);
        all.forEach(step -> move(step.unit, step.to, step.why));
        return false;
    }

    private boolean replay(List<Step> wanted) {
        for (Step step : wanted) {
            if (mayMove(step.unit, step.to)) {
                move(step.unit, step.to, step.why);
            } else if (!movers(step.unit, step.to).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    List<BalancePlan.Move> moves() {
        return steps.stream()
                .map(step -> new BalancePlan.Move(
                        IntStream.range(0, step.from.size())
                                .filter(i -> !step.from.get(i).equals(step.to))
                                .mapToObj(i -> new VmStatus(
                                        step.unit.vms.get(i).vm(),
                                        step.unit.vms.get(i).name(),
                                        step.from.get(i),
                                        VmStatus.Phase.MIGRATING,
                                        step.to,
                                        "",
                                        step.why))
                                .toList(),
                        step.to))
                .toList();
    }
}
