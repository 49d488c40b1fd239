package io.quorumfence.sim.campaign;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.schedule.Injector;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.schedule.Story;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCoordinator;
import io.quorumfence.sim.world.SimGate;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;

/** One schedule from power on to the verdict. */
public final class Run {
    private static final long LOOK_NS = 500 * SimCell.MILLI;
    private static final long QUIET_TICK_NS = 800 * SimCell.MILLI;

    private final Schedule schedule;
    public final SimCell cell;

    /**
     * How it went.
     *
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
            List<Long> permitNs,
            List<Violation> violations,
            long fingerprint) {}

    public Run(Schedule schedule, boolean tracing) {
        this.schedule = schedule;
        this.cell = new SimCell(schedule.configs(), schedule.seed(), tracing);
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
                List.copyOf(cell.permitNs),
                List.copyOf(cell.oracle.violations),
                cell.fingerprint * 31 + cell.time.scheduled());
    }

    private void play() {
        cell.gated = true;
        cell.quietTickNs = QUIET_TICK_NS;
        if (schedule.story() == Story.ANY) {
            cell.tickNs *= 2; // as on a busy machine; scripts and stories tick as an agent does
        } else {
            cell.tickNs = 25 * SimCell.MILLI;
            cell.quietTickNs = cell.tickNs;
        }
        cell.lock.lies = schedule.lyingLock();
        cell.power.misbehave();
        cell.hosts().forEach(host -> host.sshOpen = cell.chance(0.5));
        cutWays();
        cell.powerOnAll();
        openGates();
        Injector injector = new Injector(cell);
        injector.plan(schedule.faults());
        look();
        cell.time.runUntil(schedule.faultsUntilNs());
        if (schedule.tailNs() > 0 && cell.oracle.violations.isEmpty() && !cell.oracle.operators.excused) {
            injector.heal();
            Rest rest = new Rest(cell);
            comeToRest(rest);
            if (!cell.oracle.operators.excused) {
                rest.judge(schedule.story());
            }
        }
    }

    /**
     * Ends early when everybody has been well for a whole lease: whoever was not renewed any more would have shown it.
     * Callers that come back late have the whole time (decision 0170).
     */
    private void comeToRest(Rest rest) {
        long leaseNs = schedule.configs().get(0).deadlines().self().toNanos();
        long wellSince = schedule.faultsUntilNs();
        for (long at = wellSince; at < endNs(); at += LOOK_NS) {
            cell.time.runUntil(at);
            if (schedule.sloppyGates() || !rest.isReached()) {
                wellSince = at;
            } else if (at - wellSince > leaseNs) {
                return;
            }
        }
        cell.time.runUntil(endNs());
    }

    /** Who comes back late, from a fence say, may be needed for a proof, and has to see for itself first. */
    private long endNs() {
        long latest =
                cell.hosts().stream().mapToLong(host -> host.bootedNs).max().orElse(0);
        long from = Math.min(Math.max(latest, schedule.faultsUntilNs()), schedule.faultsUntilNs() + schedule.tailNs());
        return from + schedule.tailNs();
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
            cell.time.after(3_500 * SimCell.MILLI, () -> gate.run(pace));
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
            look();
        });
    }
}
