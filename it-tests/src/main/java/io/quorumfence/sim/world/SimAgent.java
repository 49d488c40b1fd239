package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.local.WatchdogIdling;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.step.Step;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The agent's process with the production core in it. It may pause anywhere, between two commands of one step too, and
 * be killed there: what it had decided is then half done.
 */
public final class SimAgent {
    private static final Observation TICK = new LocalObservation.Ticked();
    private static final int KEEPER_EVERY = 16;

    private final SimHost host;
    private final EndWatch ends;
    private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
    private @Nullable AgentState state;
    private int process;
    private boolean paused;
    private long awakeNs;
    private long movedNs;
    private long pausedNs;
    /** A process with a thread that waits for the system disk; it keeps its lock even if it is killed. 0 for none. */
    private int stuck;

    private boolean startWaits;
    private int overflows;
    private int ticks;
    private WatchdogIdling idling = new WatchdogIdling();
    private boolean toldFeeding;
    private long toldLatched;
    /** What happens after so many commands of a step; null for nothing. */
    private @Nullable Interruption armed;

    private @Nullable Trap trap;

    /** Looked up when it is taken in: a paused agent sees what is there when it goes on. */
    interface Look {
        Observation now();
    }

    private record Interruption(int afterCommands, boolean kill, long durationNs) {}

    private record Trap(Predicate<Command> command, long durationNs) {}

    SimAgent(SimHost host) {
        this.host = host;
        ends = new EndWatch(host);
    }

    public @Nullable AgentState state() {
        return state;
    }

    public int process() {
        return process;
    }

    public boolean isUp() {
        return state != null;
    }

    /** The process that holds the agent's lock; 0 for none. */
    int lockHolder() {
        return state != null ? process : stuck;
    }

    /** Pauses on the system disk. If it is killed meanwhile, it keeps its lock and port, and no successor starts. */
    public void hangOnDisk(long durationNs) {
        if (state == null || stuck != 0 || paused) {
            return;
        }
        stuck = process;
        pause(durationNs, 0);
        host.after(durationNs, () -> {
            stuck = 0;
            if (startWaits) {
                start();
            }
        });
    }

    /** Whether it answers at once. */
    public boolean isResponsive() {
        return state != null && !paused && host.responds();
    }

    /** Since when it has stepped whenever it was due, on its host's clock. */
    public long awakeNs() {
        return awakeNs;
    }

    /** When its core last took a step, on its host's clock. */
    long movedNs() {
        return movedNs;
    }

    /** For how long it has been paused on a host that runs. */
    long stalledNs() {
        return paused || stuck != 0 ? host.nowNs() - Math.max(pausedNs, awakeNs) : 0;
    }

    /** It was started, or it or its host went on after a pause. */
    void wakes() {
        awakeNs = host.nowNs();
        if (state != null) {
            ends.wakes();
        }
    }

    public void start() {
        if (host.frozen) {
            host.after(0, this::start); // a frozen kernel starts no process
            return;
        }
        startWaits = state == null && stuck != 0;
        if (host.up && state == null && !startWaits && !host.tmpfs.isShutDownBySsh) {
            startProcess(0);
        }
    }

    /** Replaces the process by one that pauses before its first step. */
    public void restartPaused(long pauseNs) {
        stop();
        startProcess(pauseNs);
    }

    private void startProcess(long pauseNs) {
        idling = new WatchdogIdling();
        host.standIn.agentStarts();
        SimTmpfs left = host.tmpfs;
        left.find(host.bootId, host.keeper.counter());
        host.readConfig();
        long now = host.nowNs();
        BootFacts facts = new BootFacts(
                host.bootId,
                now,
                now,
                Optional.ofNullable(left.incarnation),
                left.joined,
                Math.max(host.keeper.latched(), left.latched),
                left.leaseEndNs,
                host.keeper.isEndPromised(),
                left.promises,
                true,
                Set.copyOf(left.barriers),
                Optional.ofNullable(left.record),
                left.cleared,
                Optional.ofNullable(host.memory),
                true);
        process++;
        wakes();
        state = new AgentState(host.config, facts);
        SimTap tap = host.cell.tap;
        if (tap != null) {
            tap.started(host, facts);
        }
        host.note("agent starts, process " + process);
        if (pauseNs > 0) {
            pause(pauseNs, 0);
        }
        host.cell.ceph.agentStarted(host);
        host.cell.disks.agentStarted(host);
        if (host.freezer.isMarked()) {
            offer(new LocalObservation.FreezeFound());
        }
        offerKeeper();
        long killed = host.standIn.takeKills();
        if (killed > 0) {
            offer(new LocalObservation.StandInKilled(killed));
        }
        if (!host.agedClaims.isEmpty()) {
            offer(new LocalObservation.AgedClaimsLoaded(host.agedClaims));
        }
        host.cell.power.agentStarted(host);
        left.released.forEach((vm, saidNs) -> offer(new LocalObservation.VmReleased(vm, saidNs)));
        offer(() -> host.vms.listed(0));
        host.disks.describe();
        host.workers.forEach(SimWorker::agentStarted);
        host.cell.disturb();
        int mine = process;
        tick(mine);
        poll(mine);
        host.after(1_000 * SimCell.MILLI, () -> host.cell.power.look(host, mine));
    }

    public void stop() {
        if (state != null) {
            host.note("agent dies");
        }
        state = null;
        stuck = host.powered ? stuck : 0;
        process++;
        paused = false;
        armed = null;
        backlog.clear();
        host.workers.forEach(SimWorker::agentDied);
        host.cell.lock.died(host);
        host.vms.hook.agentIsGone();
        host.standIn.wake();
        host.cell.disturb();
    }

    private void tick(int mine) {
        if (mine != process) {
            return;
        }
        if (ticks++ % KEEPER_EVERY == 0 || host.keeper.isNews(toldFeeding, toldLatched)) {
            offerKeeper();
        }
        if (!paused) {
            offer(TICK);
            if (isResponsive()) {
                host.standIn.agentTicked();
            }
        }
        host.after(tickNs(), () -> tick(mine));
    }

    /** Timers only wake: while nothing is near, a slow one tells the core as much as a quick one. */
    private long tickNs() {
        AgentState now = state;
        boolean quiet = now != null && !paused && AgentInsight.isQuiet(now, host.nowNs());
        return quiet ? Math.max(host.cell.tickNs, host.cell.quietTickNs) : host.cell.tickNs;
    }

    private void poll(int mine) {
        host.after(2_000 * SimCell.MILLI, () -> {
            if (mine == process) {
                offer(() -> host.vms.listed(0));
                poll(mine);
            }
        });
    }

    private void offerKeeper() {
        if (isResponsive()) {
            host.keeper.requestIdle(idling.requests(CoreView.of(Objects.requireNonNull(state))));
        }
        toldFeeding = host.keeper.isFeeding();
        toldLatched = host.keeper.latched();
        offer(new LocalObservation.KeeperSeen(
                host.keeper.isFeeding(),
                host.keeper.latched(),
                host.keeper.watchdogNs(),
                host.keeper.leads(),
                Optional.of(host.keeper.lateNs()),
                idling.number(host.keeper.isIdle()),
                host.keeper.leastNs()));
    }

    /** Pauses at once, or after some commands of a step to come. */
    public void pause(long durationNs, int afterCommands) {
        if (afterCommands > 0) {
            armed = new Interruption(afterCommands, false, durationNs);
        } else if (state != null && !paused) {
            paused = true;
            pausedNs = host.nowNs();
            host.standIn.wake();
            host.cell.disturb();
            host.note("agent pauses for " + durationNs / SimCell.MILLI + " ms");
            int mine = process;
            host.after(durationNs, () -> resume(mine));
        }
    }

    /** Pauses just before it carries out the next command of this kind. */
    public void pauseBefore(Predicate<Command> command, long durationNs) {
        trap = new Trap(command, durationNs);
    }

    /** The requests that have arrived during this pause did not fit into its socket. */
    public void loseDatagrams() {
        overflows++;
    }

    /** Dies at once, or after some commands of a step to come. */
    public void kill(int afterCommands) {
        if (afterCommands > 0) {
            armed = new Interruption(afterCommands, true, 0);
        } else {
            stop();
        }
    }

    /** Nothing that was planned for a later step happens. */
    public void spare() {
        trap = null;
        armed = null;
    }

    private void resume(int mine) {
        if (mine != process || !paused) {
            return;
        }
        host.note("agent goes on");
        wakes();
        paused = false;
        host.cell.disturb();
        while (mine == process && !paused && !backlog.isEmpty()) {
            backlog.poll().run();
        }
    }

    public void offer(Observation observation) {
        if (state != null && host.powered && !host.frozen && !paused) {
            step(observation);
        } else if (paused && !host.frozen && observation instanceof PeerObservation.AckRequestArrived) {
            int mine = overflows;
            backlog.add(() -> step(mine == overflows ? observation : TICK));
        } else {
            offer(() -> observation);
        }
    }

    void offer(Look observation) {
        if (state == null || !host.powered) {
            return;
        }
        if (host.frozen) {
            int mine = process;
            host.after(0, () -> {
                if (mine == process) {
                    offer(observation);
                }
            });
        } else if (paused) {
            backlog.add(() -> step(observation.now()));
        } else {
            step(observation.now());
        }
    }

    /** On the agent's own thread, in this process only: later while it is paused. */
    void run(int mine, Runnable action) {
        if (mine != process || state == null) {
            return;
        }
        if (paused) {
            backlog.add(() -> run(mine, action));
        } else {
            action.run();
        }
    }

    private void step(Observation observation) {
        Observation spoke = host.standIn.notes.read(host.config);
        if (spoke != null) {
            step(spoke);
        }
        AgentState before = state;
        if (before == null) {
            return;
        }
        long now = host.nowNs();
        host.cell.oracle.operators.reaches(host, observation);
        Step step = host.cell.step(before, observation, now);
        SimTap tap = host.cell.tap;
        if (tap != null) {
            tap.stepped(host, observation, now, step);
        }
        movedNs = now;
        host.cell.steps++;
        if (!step.events().isEmpty()) {
            step.events().forEach(this::told);
        }
        if (!step.commands().isEmpty()) {
            dispatch(step.commands());
        }
    }

    private void told(JournalEvent event) {
        host.cell.oracle.event(host, event);
        ends.event(event);
        if (host.cell.trace.isOn()) {
            host.note(event.toString());
        }
    }

    private void dispatch(List<Command> commands) {
        for (int i = 0; trap != null && i < commands.size(); i++) {
            if (trap.command().test(commands.get(i))) {
                armed = new Interruption(i, false, trap.durationNs());
                trap = null;
            }
        }
        Interruption now = armed;
        if (now == null || commands.size() <= now.afterCommands()) {
            for (int i = 0; i < commands.size(); i++) { // for each event of a schedule: without an iterator
                host.cell.effects.carryOut(host, commands.get(i));
            }
            return;
        }
        armed = null;
        commands.subList(0, now.afterCommands()).forEach(command -> host.cell.effects.carryOut(host, command));
        if (now.kill()) {
            stop();
            return;
        }
        List<Command> rest = commands.subList(now.afterCommands(), commands.size());
        int mine = process;
        pause(now.durationNs(), 0);
        backlog.addFirst(() -> {
            if (mine == process) {
                rest.forEach(command -> host.cell.effects.carryOut(host, command));
            }
        });
    }
}
