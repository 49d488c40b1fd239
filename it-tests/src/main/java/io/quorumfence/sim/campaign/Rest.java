package io.quorumfence.sim.campaign;

import io.quorumfence.config.Deadlines;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.sim.world.Limit;
import io.quorumfence.sim.world.Obstacles;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCoordinator;
import io.quorumfence.sim.world.SimGuests;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.SimRestarter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks I7. Whenever no fault has been active for the budget, every protected VM runs or has a permit, every dead host
 * is proven and every living one holds a lease, unless a documented limit is in the way.
 */
final class Rest {
    /** Recovery's own documented waits: the longest pause between two requests, and the wait for a booting host. */
    private static final long RECOVERY_WAITS_NS = 26_000 * SimCell.MILLI;

    private static final long CONFIRM_DEAD_NS = 45_000 * SimCell.MILLI;

    /** A limit that only delays allows this many budgets. */
    private static final int DELAYED_BUDGETS = 4;

    /** The claim and the proof. With the permit they make three. */
    private static final int CHANGES_OF_A_FAILOVER = 2;

    private static final int MANY_PROPOSERS = 16;

    /** Since when something is owed, the record at that time, and whether the last look found an obstacle. */
    private record Wait(long sinceNs, CellRecord record, boolean isExcused) {}

    /** Something that the cell has to bring about. */
    private record Debt(
            @Nullable VmId vm,
            String subject,
            long allowedNs,
            Supplier<Optional<Limit>> obstacle,
            Supplier<String> detail) {}

    private final SimCell cell;
    private final SimRestarter restarter;
    private final @Nullable SimRecovery recovery;
    private final Map<String, Wait> waits = new HashMap<>();
    private final Set<VmId> down = new HashSet<>();
    private long unsettledNs;
    private boolean isAnyExcused;
    private int comebacks;
    private long operatorNs;

    /** @param recovery null where a caller asks for the VMs */
    Rest(SimCell cell, @Nullable SimRecovery recovery) {
        this.cell = cell;
        this.recovery = recovery;
        restarter = new SimRestarter(cell);
    }

    /** Whether nothing has been owed for a whole lease: a host that is no longer renewed would have shown it. */
    boolean isReached() {
        long leaseNs = cell.host(0).config.deadlines().self().toNanos();
        return cell.time.nowNs() - Math.max(unsettledNs, cell.disturbedNs()) > leaseNs;
    }

    /** Whether something is still owed that a limit excuses. */
    boolean isAnyExcused() {
        return isAnyExcused;
    }

    /** From now on an operator works on what was excused, and each wait includes that of {@code confirm-dead}. */
    void operatorStepsIn() {
        cell.trace.note(cell.time.nowNs(), "--- the operator steps in");
        operatorNs = CONFIRM_DEAD_NS;
        cell.disturb();
    }

    /** How often a VM that was down ran again or got its permit in time. */
    int comebacks() {
        return comebacks;
    }

    void look() {
        CellRecord record = cell.oracle.latest();
        long nowNs = cell.time.nowNs();
        if (record == null || cell.disturbedNs() == nowNs) {
            unsettledNs = nowNs;
            return;
        }
        unsettledNs = isWaiting() ? nowNs : unsettledNs;
        List<Debt> debts = debts(record);
        waits.keySet().retainAll(debts.stream().map(Debt::subject).toList());
        isAnyExcused = false;
        for (Debt debt : debts) {
            Wait wait = waits.get(debt.subject());
            if (wait == null || wait.sinceNs() < cell.disturbedNs()) {
                wait = new Wait(nowNs, record, false);
            }
            waits.put(debt.subject(), judge(debt, wait, record));
        }
    }

    /** Whether something is under way that ends by itself, so that the final verdict has to wait for it. */
    boolean isWaiting() {
        CellRecord record = cell.oracle.latest();
        return (record != null && new Obstacles(cell, record).isAnyProofDeferred())
                || cell.hosts().stream()
                        .anyMatch(host -> host.freezer.isClosed()
                                || (host.powered && !host.agent.isResponsive() && !cell.agentsLeftDown.contains(host)));
    }

    /** The run ends without a verdict on the VMs that are down. */
    void excuseAll(Limit limit) {
        cell.oracle.excuses.use(limit, "the cell");
        down.forEach(vm -> cell.oracle.excuses.use(limit, "the cell", vm));
    }

    private void excuse(Debt debt, Limit limit) {
        VmId vm = debt.vm();
        if (vm == null) {
            cell.oracle.excuses.use(limit, debt.subject());
        } else {
            cell.oracle.excuses.use(limit, debt.subject(), vm);
        }
    }

    private Wait judge(Debt debt, Wait wait, CellRecord record) {
        long nowNs = cell.time.nowNs();
        long waitedNs = nowNs - wait.sinceNs();
        Optional<Limit> obstacle = debt.obstacle().get();
        boolean overdue = waitedNs > debt.allowedNs();
        if (overdue && obstacle.isPresent()) {
            isAnyExcused = true;
            excuse(debt, obstacle.get());
        } else {
            unsettledNs = nowNs;
        }
        if (obstacle.isPresent()) {
            return new Wait(wait.sinceNs(), wait.record(), true);
        }
        if (wait.isExcused()) {
            return new Wait(nowNs, record, false);
        }
        if (waitedNs > debt.allowedNs() + operatorNs) {
            delay(wait, record)
                    .filter(limit -> waitedNs <= DELAYED_BUDGETS * debt.allowedNs() + operatorNs)
                    .ifPresentOrElse(
                            limit -> excuse(debt, limit),
                            () -> cell.oracle.broken(
                                    "I7",
                                    debt.subject() + " " + waitedNs / SimCell.MILLI + " ms after the last fault"
                                            + debt.detail().get()));
        }
        return wait;
    }

    /** What makes the cell slower than its budget without stopping it. */
    private Optional<Limit> delay(Wait wait, CellRecord record) {
        long latencyNs = cell.faults.longestLatencyNs();
        Deadlines deadlines = cell.host(0).config.deadlines();
        long proposers = cell.hosts().stream()
                .filter(host -> host.ballotNs > wait.sinceNs())
                .count();
        boolean busy = proposers > MANY_PROPOSERS || record.version() - wait.record.version() > CHANGES_OF_A_FAILOVER;
        return busy && 16 * latencyNs > deadlines.beat().toNanos() ? Optional.of(Limit.BUSY_RECORD) : Optional.empty();
    }

    private List<Debt> debts(CellRecord record) {
        Obstacles obstacles = new Obstacles(cell, record);
        // Simulated agents tick, and simulated coordinators poll, less often than real ones.
        long budgetNs = cell.budgetNs() + 4 * cell.tickNs + SimCoordinator.BUSY_NS;
        List<Debt> debts = new ArrayList<>();
        cell.oracle.fates.lastHosts().forEach((vm, last) -> {
            if (record.exemption(vm).isPresent() || (recovery != null && cell.oracle.fates.isStoppedByOwner(vm))) {
                down.remove(vm);
            } else if (runs(vm) || (recovery == null && hasPermit(vm, record))) {
                comebacks += down.remove(vm) ? 1 : 0;
            } else {
                down.add(vm);
                debts.add(debtOf(vm, last, obstacles, record, budgetNs));
            }
        });
        obstacles
                .unproven()
                .forEach(host -> debts.add(new Debt(
                        null, host.id + " is dead and not proven", budgetNs, () -> obstacles.ofDead(host), () -> "")));
        obstacles
                .members()
                .filter(host -> host.agent.isResponsive() && !obstacles.isLeaving(host) && !obstacles.isWell(host))
                .forEach(host -> debts.add(new Debt(
                        null,
                        host.id + " is up, and is claimed or has no lease",
                        budgetNs + fencingNs(host),
                        () -> obstacles.ofLiving(host),
                        () -> "")));
        obstacles
                .members()
                .filter(obstacles::isWell)
                .forEach(host -> obstacles
                        .missingInBeat(host)
                        .ifPresent(missing -> debts.add(new Debt(
                                null,
                                host.id + " does not publish " + missing,
                                budgetNs,
                                obstacles::ofCell,
                                () -> ""))));
        return debts;
    }

    /** A claim is withdrawn only when no SSH or power command of it can still work. */
    private static long fencingNs(SimHost host) {
        FenceLadder ladder = host.config.ladder();
        return ladder.shellTimeout().plus(ladder.powerTimeout()).toNanos();
    }

    private Debt debtOf(VmId vm, SimHost last, Obstacles obstacles, CellRecord record, long budgetNs) {
        SimRecovery automatic = recovery;
        if (automatic == null) {
            restarter.want(vm, last, record);
            return new Debt(
                    vm,
                    vm + " has no permit",
                    budgetNs,
                    () -> obstacles.ofVm(vm, last).or(() -> restarter.obstacle(vm)),
                    () -> ": " + restarter.answer(vm));
        }
        return new Debt(
                vm,
                vm + " does not run",
                2 * budgetNs + RECOVERY_WAITS_NS + automatic.guests.orderWaitNs(vm),
                () -> obstacles.ofVm(vm, last).or(() -> automatic.obstacle(vm, obstacles.destinations())),
                () -> ": " + automatic.status(vm));
    }

    private boolean runs(VmId vm) {
        return cell.hosts().stream().anyMatch(host -> host.vms.isRunning(vm) && !host.freezer.isClosed())
                && (recovery == null || !recovery.guests.is(vm, SimGuests.Condition.PANICKED));
    }

    /** A permit is of use only once, and only while the incarnation that it names is up. */
    private boolean hasPermit(VmId vm, CellRecord record) {
        return record.openPermits(vm).stream().anyMatch(permit -> {
            SimHost destination = cell.host(permit.destination());
            return !cell.oracle.fates.isUsed(permit)
                    && destination.holdsLease()
                    && permit.destinationIncarnation().equals(destination.tmpfs.incarnation);
        });
    }
}
