package io.quorumfence.sim.campaign;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.sim.schedule.BlocklistDraw;
import io.quorumfence.sim.schedule.CommandDraw;
import io.quorumfence.sim.schedule.DiskDraw;
import io.quorumfence.sim.schedule.FinishDraw;
import io.quorumfence.sim.schedule.HealthDraw;
import io.quorumfence.sim.schedule.Injector;
import io.quorumfence.sim.schedule.OwnerDraw;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.schedule.StandInDraw;
import io.quorumfence.sim.schedule.Story;
import io.quorumfence.sim.world.Limit;
import io.quorumfence.sim.world.Obstacles;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCoordinator;
import io.quorumfence.sim.world.SimGate;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOperators;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One schedule from power on to the verdict. */
public final class Run {
    private static final long LOOK_NS = 500 * SimCell.MILLI;
    private static final long QUIET_TICK_NS = 800 * SimCell.MILLI;
    private static final long OPERATOR_EVERY_NS = 4_000 * SimCell.MILLI;

    /** Resets and reboots start the budget again. So many budgets after the faults, they must have stopped. */
    private static final int RESTLESS_BUDGETS = 20;
    /** Hosts may freeze one after another, each for five minutes. */
    private static final long WAITS_NS = 900_000 * SimCell.MILLI;

    private final Schedule schedule;
    public final SimCell cell;
    private final @Nullable SimRecovery recovery;
    private final Rest rest;
    private boolean endsWithQuorum;

    /** Called at each look. It must only read, so that the run stays the same. */
    public Runnable observer = () -> {};

    /**
     * How it went.
     *
     * @param checks what the checks of liveness and of VM stops have counted, by name
     * @param excuses by the name of the limit
     * @param fingerprint equal for equal runs
     */
    public record Result(
            long seed,
            long simulatedNs,
            long steps,
            int starts,
            int fences,
            int resets,
            int falseFences,
            Map<String, Integer> proofs,
            Map<String, Integer> checks,
            Map<String, Integer> excuses,
            List<Long> permitNs,
            List<Violation> violations,
            long fingerprint) {}

    public Run(Schedule schedule, boolean tracing) {
        this.schedule = schedule;
        this.cell = new SimCell(schedule.configs(), schedule.seed(), tracing, schedule.spareStorages());
        int[] leastSeconds = {0, 1, 1, 2};
        cell.hosts()
                .forEach(host -> host.leastWatchdogSeconds = leastSeconds[(int) (schedule.seed() + host.index) & 3]);
        recovery = schedule.recovers() ? new SimRecovery(cell) : null;
        rest = new Rest(cell, recovery);
    }

    public Result go() {
        try {
            play();
        } catch (RuntimeException e) {
            StackTraceElement at = e.getStackTrace().length > 0 ? e.getStackTrace()[0] : null;
            cell.oracle.broken("CRASH", e + " at " + at);
            if (cell.trace.isOn()) {
                e.printStackTrace();
            }
        }
        return new Result(
                schedule.seed(),
                cell.time.nowNs(),
                cell.steps,
                cell.oracle.starts,
                cell.oracle.fences,
                cell.resets,
                cell.oracle.falseFences,
                cell.oracle.proofs(),
                checks(),
                cell.oracle.excuses.counts(),
                List.copyOf(cell.permitNs),
                List.copyOf(cell.oracle.violations),
                cell.fingerprint * 31 + cell.time.scheduled());
    }

    private Map<String, Integer> checks() {
        Map<String, Integer> checks = new LinkedHashMap<>();
        checks.put("seedsJudged", endsWithQuorum ? 1 : 0);
        checks.put("vmsJudged", endsWithQuorum ? cell.oracle.fates.lastHosts().size() : 0);
        checks.put("vms", cell.oracle.fates.lastHosts().size());
        checks.put("vmsExcused", cell.oracle.excuses.vms());
        checks.put("seedsInstalled", schedule.installed() ? 1 : 0);
        checks.put(
                "storageChanges",
                cell.hosts().stream().anyMatch(host -> !host.config.storages().equals(host.first.storages())) ? 1 : 0);
        checks.put("comebacks", rest.comebacks());
        checks.put("seedsWithRecovery", recovery == null ? 0 : 1);
        checks.put("recoveryStarts", recovery == null ? 0 : recovery.starts);
        checks.put("commandsDone", recovery == null ? 0 : recovery.intents.count(VmIntent.Stage.DONE));
        checks.put("commandsFailed", recovery == null ? 0 : recovery.intents.count(VmIntent.Stage.FAILED));
        checks.put("guestResets", recovery == null ? 0 : recovery.guests.resets);
        checks.put("healthMoves", recovery == null ? 0 : recovery.hardware.moves);
        checks.put("lostFinishes", recovery == null ? 0 : recovery.links.lostFinishes);
        checks.put("seedsWithBlocklist", cell.ceph.isOn() ? 1 : 0);
        checks.put("blocklistEntries", cell.ceph.added);
        checks.put("blocklistProofs", cell.ceph.proofs);
        checks.put("seedsWithDiskFaults", cell.disks.isOn() ? 1 : 0);
        checks.put("diskStops", cell.disks.stops());
        checks.put(
                "resumes",
                cell.hosts().stream().mapToInt(host -> host.freezer.resumes).sum());
        checks.put("vmStops", cell.oracle.stops.stopped);
        checks.put("needlessVmStops", cell.oracle.stops.needless);
        return checks;
    }

    private void play() {
        cell.gated = true;
        cell.quietTickNs = QUIET_TICK_NS;
        if (schedule.shortOutages()) {
            cell.tickNs = Schedule.FINE_TICK_NS;
            cell.quietTickNs = cell.tickNs;
        } else if (schedule.story() == Story.ANY) {
            cell.tickNs *= 2; // as on a busy machine; scripts and stories tick as an agent does
        } else {
            cell.tickNs = 25 * SimCell.MILLI;
            cell.quietTickNs = cell.tickNs;
        }
        cell.lock.lies = schedule.lyingLock();
        cell.lasts(cell.lock.lies ? 1 : 0);
        cell.oracle.stops.turnOn();
        cell.power.misbehave();
        cell.hosts().forEach(host -> host.sshOpen = cell.chance(0.5) || schedule.shortOutages());
        cell.hosts().forEach(host -> host.freezer.failures = schedule.story() == Story.ANY ? 0.05 : 0);
        cutWays();
        BlocklistDraw.apply(schedule, cell);
        long untilNs = DiskDraw.apply(schedule, cell);
        StandInDraw.apply(schedule, cell);
        cell.powerOnAll();
        openGates();
        if (recovery != null) {
            recovery.owners.setups = vm -> OwnerDraw.setup(schedule, vm);
            HealthDraw.setPolicies(schedule.seed(), recovery.guests);
            startCoordinators(recovery);
        }
        Injector injector = new Injector(cell);
        injector.plan(schedule.faults());
        look();
        cell.time.runUntil(untilNs);
        if (isOver()) {
            return;
        }
        injector.heal();
        cell.gatesOpen = false;
        cell.time.runUntil(untilNs + schedule.tailNs());
        if (cell.oracle.latest() == null && !Obstacles.hasStorageMajority(cell)) {
            cell.oracle.excuses.use(Limit.NO_STORAGE_MAJORITY, "the cell");
            return;
        }
        comeToRest(false);
        if (!isOver() && !cell.agentsLeftDown.isEmpty()) {
            cell.hosts().forEach(host -> host.agent.start());
            cell.agentsLeftDown.clear();
            comeToRest(false);
        }
        if (!isOver() && rest.isAnyExcused() && obstacle().isEmpty()) {
            rest.operatorStepsIn();
            comeToRest(true);
        }
        awaitOutcomes();
        judge();
    }

    private void awaitOutcomes() {
        long endNs = cell.time.nowNs() + WAITS_NS;
        while (recovery != null && !isOver() && !recovery.intents.areClosed() && cell.time.nowNs() < endNs) {
            cell.time.runUntil(cell.time.nowNs() + LOOK_NS);
        }
    }

    private void judge() {
        if (schedule.story() == Story.TOTAL_OUTAGE && (cell.resets > 0 || cell.oracle.stops.stopped > 0)) {
            cell.oracle.broken("STOP", "a total outage cost a VM, although the hosts freeze");
        }
        if (schedule.story().isHarmless() && (cell.resets > 0 || cell.oracle.fences > 0)) {
            cell.oracle.broken("I5", "a witness saw everybody all the time, and somebody was fenced");
        }
        if (cell.oracle.latest() == null) {
            cell.oracle.broken("I7", "no agent has read a record");
        }
        endsWithQuorum = !isOver() && obstacle().isEmpty();
    }

    private Optional<Limit> obstacle() {
        return Optional.ofNullable(cell.oracle.latest()).flatMap(record -> new Obstacles(cell, record).ofCell());
    }

    private boolean isOver() {
        return !cell.oracle.violations.isEmpty() || cell.oracle.operators.excused;
    }

    private void comeToRest(boolean withOperator) {
        SimOperators operator = new SimOperators(cell);
        long beganNs = cell.time.nowNs();
        long waitedNs = 0;
        for (long spentNs = 0; !isOver() && !rest.isReached(); spentNs += LOOK_NS) {
            if (withOperator && spentNs % OPERATOR_EVERY_NS == 0) {
                operator.resolve();
            }
            cell.time.runUntil(beganNs + spentNs + LOOK_NS);
            waitedNs += rest.isWaiting() ? LOOK_NS : 0;
            if (spentNs > cell.budgetNs() && obstacle().equals(Optional.of(Limit.SLOW_STORAGE_WITHOUT_PEERS))) {
                rest.excuseAll(Limit.SLOW_STORAGE_WITHOUT_PEERS);
                return;
            } else if (spentNs - Math.min(waitedNs, WAITS_NS) > RESTLESS_BUDGETS * cell.budgetNs()) {
                cell.oracle.broken("I7", "the cell does not come to rest");
            }
        }
    }

    /** One or two. In half of the seeds the first one dies, and a new process follows if it was the only one. */
    private void startCoordinators(SimRecovery automatic) {
        FinishDraw.addTo(schedule, cell, automatic);
        if (CommandDraw.isIn(schedule)) {
            CommandDraw.startCoordinators(schedule.seed(), cell, automatic);
            return;
        }
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 31 + 13);
        SimPlanner first = automatic.startCoordinator();
        boolean two = schedule.installed() ? aside.nextInt(5) == 0 : aside.nextBoolean();
        if (two) {
            automatic.startCoordinator();
        }
        if (aside.nextBoolean()) {
            cell.time.after(aside.nextLong(schedule.faultsUntilNs()), () -> {
                cell.trace.note(cell.time.nowNs(), "### a coordinator dies");
                first.kill();
                cell.disturb();
                if (!two) {
                    automatic.startCoordinator();
                }
            });
        }
    }

    /** Who cannot go to whom; drawn aside, so that the rest of a schedule is as it was without it. */
    private void cutWays() {
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 31 + 7);
        for (SimHost from : cell.hosts()) {
            for (SimHost target : cell.hosts()) {
                cell.ssh.cut(from, target, aside.nextInt(3) == 0);
            }
        }
    }

    private void openGates() {
        List<VmId> vms = new ArrayList<>();
        Map<VmId, HostId> home = new HashMap<>();
        for (int i = 0; i < schedule.vms(); i++) {
            VmId vm = new VmId(new UUID(0, i + 1L));
            vms.add(vm);
            home.put(vm, cell.host(i).id);
        }
        boolean eager = schedule.story() == Story.POWER_LOSS
                || schedule.story() == Story.RACK_POWER
                || schedule.story() == Story.RESTART_BURST;
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 31 + 11);
        boolean coordinated = schedule.coordinated() || (schedule.story() == Story.ANY && aside.nextInt(32) == 0);
        // A coordinator answers a waiting request as soon as it can: only who looks for himself has to look often.
        long pace = (eager && !coordinated ? 200 : 1_500) * SimCell.MILLI;
        for (int i = 0; i < 2; i++) {
            SimGate gate = new SimGate(cell, i + 1, vms, home);
            if (coordinated) {
                gate.coordinator = coordinator(aside);
            }
            gate.sloppy = schedule.sloppyGates();
            gate.eager = eager;
            gate.permitTtlMs = schedule.permitTtlMs();
            cell.time.after(3_000 * SimCell.MILLI + cell.upTo(SimCell.MILLI), () -> vms.forEach(gate::attempt));
            if (recovery == null) {
                cell.time.after(3_500 * SimCell.MILLI, () -> gate.run(pace));
            }
        }
    }

    /** Two that do not talk; at times one begins anew. */
    private SimCoordinator coordinator(SplittableRandom aside) {
        int rho = cell.host(0).config.rhoPpm();
        SimCoordinator coordinator = new SimCoordinator(cell, schedule.permitTtlMs(), aside.nextInt(-rho, rho + 1));
        if (aside.nextInt(3) == 0) {
            cell.time.after(aside.nextLong(schedule.faultsUntilNs()), coordinator::restart);
        }
        return coordinator;
    }

    /** The standing promises are looked at now and then. */
    private void look() {
        cell.time.after(LOOK_NS, () -> {
            cell.oracle.look();
            rest.look();
            observer.run();
            look();
        });
    }
}
