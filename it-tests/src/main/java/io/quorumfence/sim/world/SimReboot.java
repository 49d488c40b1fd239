package io.quorumfence.sim.world;

import io.quorumfence.coordinator.api.RecoveryViews;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.reboot.core.HostReboot;
import io.quorumfence.coordinator.reboot.core.HostReboot.Action;
import io.quorumfence.coordinator.reboot.core.HostReboot.Step;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootStage;
import io.quorumfence.coordinator.reboot.core.RebootView;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.HostId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Plays {@code qf cell reboot} around its production core, and the stage that each host stores. The hosts make no last
 * check of their own here, so that the core's guards stand alone.
 */
public final class SimReboot {

    private static final long LOOK_NS = 1_000 * SimCell.MILLI;
    private static final long COMMAND_NS = 4 * LOOK_NS;
    private static final long OFF_NS = 10 * LOOK_NS;
    private static final long PATIENCE_NS = 150 * LOOK_NS;

    /** Each step that differs from the one before, as {@code HOST ACTION TEXT}. */
    public final List<String> steps = new ArrayList<>();

    public final List<SimHost> rebooted = new ArrayList<>();
    public final Set<SimHost> prepared = new HashSet<>();
    public boolean commandFails;

    /** Hears of each reboot just before it. */
    public Consumer<SimHost> beforeReboot = host -> {};

    private record Stored(RebootStage stage, int boot) {}

    private final SimCell cell;
    private final SimRecovery recovery;
    private final SimPlanner coordinator;
    private final CellConditions conditions = new CellConditions(TimeUnit.NANOSECONDS::toMillis);
    private final Map<SimHost, Stored> stored = new HashMap<>();
    private int interruptions;
    private int running;

    public SimReboot(SimCell cell, SimRecovery recovery, SimPlanner coordinator) {
        this.cell = cell;
        this.recovery = recovery;
        this.coordinator = coordinator;
    }

    /** Starts or repeats the command. Those that run go on beside it. */
    public void start(RebootRound round) {
        Map<String, RebootStage> stages = new HashMap<>();
        cell.hosts().stream().filter(host -> host.up).forEach(host -> stages.put(host.id.value(), stage(host)));
        running++;
        take(round.remaining(stages, view(), ""), round);
    }

    public void interrupt() {
        interruptions++;
        running = 0;
    }

    public boolean isRunning() {
        return running > 0;
    }

    public RebootView view() {
        Planner planner = coordinator.planner();
        CellView view = coordinator.view();
        CellPicture picture =
                conditions.next(view, Optional.of(planner), Risks.NONE, new CoordinatorCensus(List.of()), List.of());
        return new RebootView(
                picture.status(),
                List.copyOf(picture.vms().values()),
                RecoveryViews.cell(view, planner, planner.statuses()));
    }

    private void take(List<String> order, RebootRound round) {
        if (order.isEmpty()) {
            running--;
        } else {
            HostReboot core = new HostReboot(order.get(0), round, PATIENCE_NS);
            step(cell.host(new HostId(order.get(0))), core, () -> take(order.subList(1, order.size()), round));
        }
    }

    private void step(SimHost host, HostReboot core, Runnable next) {
        Step step = core.step(Optional.of(view()), stage(host), cell.time.nowNs());
        String line = host.id + " " + step.action() + " " + step.text();
        if (steps.isEmpty() || !steps.get(steps.size() - 1).equals(line)) {
            steps.add(line);
        }
        switch (step.action()) {
            case DRAIN -> coordinator.drain(host, RebootRound.WHY);
            case RUN -> runCommand(host);
            case REBOOT -> {
                beforeReboot.accept(host);
                rebooted.add(host);
                store(host, RebootStage.SHUTTING_DOWN);
                recovery.shutDown(host, false, OFF_NS);
            }
            case RESUME -> coordinator.resume(host, true);
            case FINISH -> store(host, RebootStage.DONE);
            case HALT -> running--;
            case WAIT -> {}
        }
        core.carriedOut(step.action());
        int before = interruptions;
        Runnable then = step.action() == Action.FINISH ? next : () -> step(host, core, next);
        cell.time.after(LOOK_NS, () -> {
            if (interruptions == before && step.action() != Action.HALT) {
                then.run();
            }
        });
    }

    private void runCommand(SimHost host) {
        store(host, RebootStage.RUNNING);
        host.after(COMMAND_NS, () -> {
            store(host, commandFails ? RebootStage.FAILED : RebootStage.PREPARED);
            if (!commandFails) {
                prepared.add(host);
            }
        });
    }

    private void store(SimHost host, RebootStage stage) {
        stored.put(host, new Stored(stage, host.boots));
    }

    private RebootStage stage(SimHost host) {
        Stored own = stored.getOrDefault(host, new Stored(RebootStage.DUE, 0));
        if (!host.up) {
            return RebootStage.UNKNOWN;
        }
        return switch (own.stage) {
            case RUNNING -> own.boot == host.boots ? own.stage : RebootStage.FAILED;
            case SHUTTING_DOWN -> own.boot == host.boots ? own.stage : RebootStage.BOOTED;
            default -> own.stage;
        };
    }
}
