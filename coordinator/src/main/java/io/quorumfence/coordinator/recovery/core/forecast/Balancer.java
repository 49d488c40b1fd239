package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.recovery.core.forecast.TrialCell.Unit;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.maintenance.RequestedMove;
import io.quorumfence.coordinator.recovery.core.placement.AllowedHosts;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Plans the migrations that restore the rules, make each host's loss fit and even out the load. No move for a later
 * goal harms an earlier one. It goes on until it finds no move, so that a second run finds none either.
 */
public final class Balancer {
    /** Each search gives up after this much {@link TrialCell#work}. A clock would make the plan differ between runs. */
    private static final long WORK_PER_SEARCH = 1_000_000;

    private static final long WORK_PER_PLAN = 30_000_000;

    private final TrialCell trial;
    private final List<HostId> hosts;
    private final LossFit losses;
    private final LoadSpread load;
    private long searchEnd;

    public Balancer(Pass pass) {
        trial = new TrialCell(pass);
        hosts = pass.placer.available();
        losses = new LossFit(trial);
        load = new LoadSpread(trial);
    }

    /** Why the cell is not to be balanced now. */
    public static Optional<String> obstacle(Pass pass, List<VmStatus> statuses) {
        if (pass.facts.onHold()) {
            return Optional.of("the cell is on hold");
        }
        return pass.facts.hosts().keySet().stream()
                .filter(host -> pass.facts.host(host).health() != CellFacts.Health.GONE
                        && !pass.facts.host(host).vms().isEmpty())
                .filter(host -> !pass.placer.available().contains(host) && !pass.catalog.isDrained(host))
                .map(host -> host + " has VMs and is not in service")
                .findFirst()
                .or(() -> statuses.stream()
                        .filter(vm -> vm.destination() != null)
                        .map(vm -> "VM " + vm.name() + " is on its way to " + vm.destination())
                        .findFirst());
    }

    /**
     * Checks the next move of a plan against the cell as it is now. The result is that of {@link RequestedMove#plan}.
     */
    public static List<VmStatus> next(Pass pass, List<VmStatus> statuses, VmEntry vm, HostId to, List<HostId> hosts) {
        return obstacle(pass, statuses)
                .or(() -> Optional.of("the hosts in service have changed since the plan")
                        .filter(any -> !Set.copyOf(hosts).equals(Set.copyOf(pass.placer.available()))))
                .filter(any -> !to.equals(vm.at().host()))
                .map(why -> RequestedMove.refused(vm, why))
                .orElseGet(() -> RequestedMove.plan(pass, vm, Optional.of(to)));
    }

    public BalancePlan plan() {
        int moves;
        do {
            moves = trial.mark();
            repeat(() -> restoreRules(this::moveDirectly) || restoreRules(this::moveAfterOthers));
            repeat(this::fitALoss);
            repeat(() -> load.isSettled() && evenOut());
        } while (trial.mark() > moves);
        List<String> notes = notes();
        trial.shorten();
        return new BalancePlan(trial.moves(), load.summary(), unresolved(), notes);
    }

    private void repeat(BooleanSupplier search) {
        do {
            searchEnd = Math.min(trial.work() + WORK_PER_SEARCH, WORK_PER_PLAN);
        } while (hasTime() && search.getAsBoolean());
    }

    private boolean hasTime() {
        return trial.work() < searchEnd;
    }

    /** The unit that breaks most goes first, because its move may mend the others too. */
    private boolean restoreRules(BiConsumer<Unit, String> attempt) {
        int mark = trial.mark();
        for (Unit unit : trial.units.stream()
                .filter(one -> trial.cost(one) > 0)
                .sorted(Comparator.comparingLong(one -> -trial.cost(one)))
                .toList()) {
            if (hasTime() && trial.cost(unit) > 0) {
                attempt.accept(
                        unit,
                        unit.vms.stream()
                                .flatMap(vm -> breaches(vm)
                                        .map(why -> unit.vms.size() == 1
                                                ? why
                                                : why.replaceFirst("^it ", Matcher.quoteReplacement(vm.name() + " "))))
                                .findFirst()
                                .orElse("it prefers that host"));
            }
        }
        return trial.mark() > mark;
    }

    private void moveDirectly(Unit unit, String why) {
        byRules(unit).stream()
                .filter(host -> trial.cost(unit, host) < trial.cost(unit) && trial.mayMove(unit, host))
                .findFirst()
                .ifPresent(host -> trial.move(unit, host, why));
    }

    private void moveAfterOthers(Unit unit, String why) {
        for (HostId host : byRules(unit)) {
            if (trial.couldImprove(unit, host)
                    && makeRoom(
                            host,
                            unit::equals,
                            "makes room for " + unit.name(),
                            () -> trial.cost(unit, host) < trial.cost(unit) && trial.mayMove(unit, host))) {
                trial.move(unit, host, why);
                return;
            }
        }
    }

    /** The hosts on which the unit breaks least, then those that need the least migration, then the emptiest. */
    private List<HostId> byRules(Unit unit) {
        return hosts.stream()
                .filter(host -> !trial.movers(unit, host).isEmpty()
                        && unit.vms.stream().allMatch(vm -> AllowedHosts.allows(vm, host)))
                .filter(host -> trial.movers(unit, host).stream()
                        .allMatch(vm -> trial.whyImmobile(vm).isEmpty()))
                .sorted(Comparator.<HostId>comparingLong(host -> trial.cost(unit, host))
                        .thenComparingLong(host -> trial.movers(unit, host).stream()
                                .mapToLong(vm -> vm.entry().profile().memoryMiB())
                                .sum())
                        .thenComparing(trial.pass.placer.recent.failed()::contains)
                        .thenComparingLong(host -> -trial.cell.memory(host).uncommittedMiB()))
                .toList();
    }

    /** Opens a gap on another host for a VM that would stay down, or moves VMs off the host whose loss does not fit. */
    private boolean fitALoss() {
        long total = losses.shortfall();
        List<HostId> emptiestFirst = hosts.stream()
                .sorted(Comparator.comparingLong(
                        host -> -trial.cell.memory(host).uncommittedMiB()))
                .toList();
        for (HostId lost : total == 0 ? List.<HostId>of() : hosts) {
            int own = losses.shortfall(lost);
            if (own == 0
                    || own == LossFit.HOPELESS
                    || losses.stranded(lost).stream().allMatch(vm -> trial.pass.placer.spareHosts(vm) <= 1)) {
                continue;
            }
            BooleanSupplier isBetter = () -> losses.shortfall(lost) < own && losses.shortfall() < total;
            String why = "makes the loss of " + lost + " fit";
            if (emptiestFirst.stream().anyMatch(host -> makeRoom(host, unit -> false, why, isBetter))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Moves units off the host until the goal holds, or moves nothing. Each round looks for the smallest unit that is
     * enough, and else takes the largest. No unit gets further from its own rules.
     */
    private boolean makeRoom(HostId host, Predicate<Unit> stays, String why, BooleanSupplier goal) {
        int mark = trial.mark();
        List<Unit> left = new ArrayList<>(hasTime() ? trial.on(host) : List.of());
        left.removeIf(stays);
        while (!left.isEmpty() && hasTime()) {
            if (evictOne(left, why, goal)) {
                return true;
            }
            boolean hasMoved = false;
            while (!hasMoved && !left.isEmpty()) {
                hasMoved = evict(left.remove(left.size() - 1), why);
            }
        }
        trial.undo(mark);
        return false;
    }

    private boolean evictOne(List<Unit> units, String why, BooleanSupplier goal) {
        int mark = trial.mark();
        long triedMiB = -1;
        for (Unit unit : units) {
            if (hasTime() && (unit.hasRules || unit.sizeMiB != triedMiB) && evict(unit, why)) {
                if (goal.getAsBoolean()) {
                    return true;
                }
                triedMiB = unit.hasRules ? triedMiB : unit.sizeMiB;
                trial.undo(mark);
            }
        }
        return false;
    }

    private boolean evict(Unit unit, String why) {
        long cost = trial.cost(unit);
        Optional<HostId> to = trial.best(unit, host -> trial.cost(unit, host) <= cost);
        to.ifPresent(host -> trial.move(unit, host, why));
        return to.isPresent();
    }

    /** A host beyond its commit limit is relieved even if the loss of the new host then does not fit either. */
    private boolean evenOut() {
        Queue<LoadSpread.Candidate> open = load.candidates();
        long shortfall = open.isEmpty() ? 0 : losses.shortfall();
        int mark = trial.mark();
        Set<List<?>> tried = new HashSet<>();
        while (!open.isEmpty() && hasTime()) {
            LoadSpread.Candidate next = open.remove();
            Unit unit = next.unit();
            List<?> kind = List.of(unit.hasRules ? unit : unit.sizeMiB, next.from(), next.to());
            if (!tried.contains(kind)
                    && trial.cost(unit, next.to()) <= trial.cost(unit)
                    && trial.mayMove(unit, next.to())) {
                boolean relieves = trial.cell.memory(next.from()).uncommittedMiB() < 0;
                trial.move(unit, next.to(), next.why());
                if (relieves || losses.shortfall() <= shortfall) {
                    return true;
                }
                trial.undo(mark);
                tried.add(kind);
            }
        }
        return false;
    }

    private Stream<String> breaches(Subject vm) {
        return Stream.of(true, false)
                .flatMap(strict -> RuleBreaches.of(vm, trial.hostOf(vm), trial.cell, strict).stream());
    }

    private List<String> unresolved() {
        Stream<String> rules = trial.units.stream()
                .filter(unit -> unit.hasRules)
                .flatMap(unit -> unit.vms.stream())
                .flatMap(vm -> breaches(vm)
                        .map(why -> "VM " + vm.name() + ": " + why
                                + trial.whyImmobile(vm)
                                        .map(stays -> ", and stays because " + stays)
                                        .orElse("")));
        Stream<String> unfit = hosts.stream()
                .flatMap(host -> Stream.of(losses.stranded(host))
                        .filter(vms -> !vms.isEmpty())
                        .map(vms -> "the loss of " + host + " would leave "
                                + Phrases.some(vms.stream()
                                        .map(vm -> vm.profile().name())
                                        .toList()) + " down; qf plan --lose " + host + " says why"));
        return Stream.concat(rules, unfit).toList();
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!load.isSettled()) {
            notes.add("load is not evened out now, because VMs have moved in the last 3 minutes and the CPU load lags");
        }
        hosts.stream()
                .filter(trial.pass.placer.recent.failed()::contains)
                .forEach(host -> notes.add(host + " has failed lately, and gets VMs for their load only after "
                        + Phrases.roughly(
                                trial.pass.settings.moves().stableFor().toMillis()) + " without a failure"));
        if (trial.work() >= WORK_PER_PLAN) {
            notes.add("the plan has reached its size limit, so another run may move more");
        }
        return notes;
    }
}
