package io.quorumfence.sim.world;

import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Stage;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gives operators' commands to coordinators, and judges their answers by what really happens to the VMs. */
public final class IntentWatch {
    private static final long NEVER = Long.MAX_VALUE;

    /** For the hosts to confirm a withdrawal, and for an outcome to reach every coordinator. */
    private static final long SPREAD_NS = 10_000 * SimCell.MILLI;

    /** After this time the API tells its caller that no agent has confirmed the command. */
    private static final long CALL_NS = 30_000 * SimCell.MILLI;

    /** No run lasts the 12 hours that a migration may take, and no simulated VM needs them. */
    private static final long DEADLINE_MAX_MS = 300_000;

    /** One command, and what operators could see of it. */
    public final class Command {
        private final TrackedIntent request;
        private final VmId vm;
        private final SimPlanner taker;
        private final long askedNs = cell.time.nowNs();
        private final List<Integer> agents = agents();
        private final boolean wasOff;

        /** Until its caller has an answer, other acts are concurrent with it. */
        private long answeredNs = NEVER;

        private long endedNs = NEVER;
        private VmIntent.Result result = VmIntent.Result.OPEN;
        private boolean isClosed;

        /** By host, the agent process that a coordinator with the outcome could have told of it; else -1. */
        private final int[] told = cell.hosts().stream().mapToInt(host -> -1).toArray();

        private Command(SimPlanner taker, TrackedIntent request) {
            this.taker = taker;
            this.request = request;
            vm = request.intent().vm();
            wasOff = recovery.history
                    .last(vm, IntentWatch::isRunOrStop)
                    .filter(last -> last.kind == VmChange.Kind.STOP
                            && cell.hosts().stream().anyMatch(host -> host.up)
                            && cell.hosts().stream().allMatch(host -> !host.up || last.isFedTo(host)))
                    .isPresent();
        }

        public boolean isAccepted() {
            return request.isAccepted();
        }

        /** The first outcome that any coordinator has shown. */
        public VmIntent.Result result() {
            return result;
        }

        private Goal goal() {
            return request.asked.goal();
        }

        @Override
        public String toString() {
            return goal().word() + " " + request.intent().id() + " of " + vm + " (asked at " + askedNs / SimCell.MILLI
                    + " ms, " + result.stage() + " " + result.detail() + ")";
        }
    }

    private final SimCell cell;
    private final SimRecovery recovery;
    private final List<SimPlanner> living = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();

    /** When each VM's owner last started or migrated it. */
    private final Map<VmId, Long> placedNs = new HashMap<>();

    /** The runs that an operator's stop has reached. */
    private final Set<VmChange> ordered = new HashSet<>();

    IntentWatch(SimCell cell, SimRecovery recovery) {
        this.cell = cell;
        this.recovery = recovery;
    }

    public SimPlanner add(SimPlanner coordinator) {
        living.add(coordinator);
        return coordinator;
    }

    public void kill(SimPlanner coordinator) {
        look();
        cell.trace.note(cell.time.nowNs(), "### a coordinator dies");
        coordinator.kill();
        living.remove(coordinator);
        commands.stream()
                .filter(one -> one.taker == coordinator)
                .forEach(one -> one.answeredNs = Math.min(one.answeredNs, cell.time.nowNs()));
        cell.disturb();
    }

    public List<SimPlanner> coordinators() {
        return List.copyOf(living);
    }

    public Command ask(SimPlanner through, VmId vm, VmIntent.Wish wish) {
        look();
        Command command = new Command(through, through.ask(vm, wish));
        commands.add(command);
        cell.trace.note(cell.time.nowNs(), "operator: " + command + " " + wish);
        return command;
    }

    public int count(Stage stage) {
        return (int)
                commands.stream().filter(one -> one.result.stage() == stage).count();
    }

    /** Whether every command has been judged to its end. */
    public boolean areClosed() {
        return commands.stream().allMatch(one -> one.isClosed);
    }

    void look() {
        commands.stream().filter(one -> !one.isClosed).forEach(this::follow);
        // A guest that goes down with its host may be obeying a request that a later command could not take back.
        for (Command one : commands) {
            long askedForNs = one.request.intent().wish().deadlineMs() * SimCell.MILLI;
            if (one.goal() == Goal.SHUT_DOWN && cell.time.nowNs() - one.askedNs < askedForNs) {
                lastRun(one.vm)
                        .filter(run -> ordered.contains(run)
                                && run.host.tmpfs.isShuttingDown
                                && !run.host.vms.isRunning(one.vm))
                        .ifPresent(run -> cell.oracle.fates.stoppedByOwner(one.vm));
            }
        }
    }

    private void follow(Command one) {
        long nowNs = cell.time.nowNs();
        TrackedIntent request = one.request;
        one.answeredNs =
                Math.min(one.answeredNs, request.isAccepted() || nowNs - one.askedNs > CALL_NS ? nowNs : NEVER);
        List<TrackedIntent> known = living.stream()
                .flatMap(it -> it.find(request.intent().id()).stream())
                .toList();
        if (one.goal().stops()
                && !request.isDraft()
                && one.endedNs == NEVER
                && !isPlacedAfter(one.vm, one.answeredNs)
                && cell.hosts().stream()
                        .noneMatch(host -> host.vms.isRunning(one.vm)
                                && !host.vms.isArriving(one.vm)
                                && !(host.freezer.isClosed() && request.intent().stage() == Stage.DONE))) {
            // The paused qemu on a fenced host never runs again.
            cell.oracle.fates.stoppedByOwner(one.vm);
        }
        Stream.concat(Stream.of(request), known.stream())
                .flatMap(it -> it.outcome().stream())
                .filter(result -> request.isDraft() || !ApiRefusal.NO_AGENTS.is(result.code()))
                .forEach(result -> shown(one, result));
        List<Optional<VmIntent.Result>> answers =
                known.stream().map(TrackedIntent::outcome).distinct().toList();
        // A coordinator without agents can only wait for the deadline, and learns nothing from the others.
        boolean areInformed = living.stream().allMatch(it -> it.planner().isCurrent());
        // A start may wait for the VMs that it starts after.
        long allowedMs = request.intent().goal() == VmIntent.Goal.START ? Long.MAX_VALUE : DEADLINE_MAX_MS;
        long deadlineNs = Math.min(one.answeredNs, nowNs)
                + Math.min(request.intent().wish().deadlineMs(), allowedMs) * SimCell.MILLI;
        noteWhoMayKnowOutcome(one);
        // If the outcome has died with all who knew it, the other coordinators have until the deadline.
        boolean isOutcomeAlive = answers.stream().anyMatch(Optional::isPresent) || mayAnAgentKnowOutcome(one);
        long dueNs = areInformed && isOutcomeAlive ? Math.min(one.endedNs, deadlineNs) : deadlineNs;
        if (nowNs - SPREAD_NS > Math.max(dueNs, cell.disturbedNs()) || (request.isDraft() && one.answeredNs != NEVER)) {
            one.isClosed = true;
            // Agents keep intents only in memory.
            boolean isKept = !request.isDraft() && request.isAccepted() && one.agents.equals(agents());
            boolean isOpen = answers.contains(Optional.<VmIntent.Result>empty());
            boolean migrates = request.intent().goal().migrates();
            if (isOpen && migrates && hasOutlivedPermit(one.vm)) {
                cell.oracle.excuses.use(Limit.PERMIT_OUTLIVES_VM, one.toString());
            } else if (isOpen && (areInformed || !migrates)) {
                fail(
                        one,
                        one + " has no outcome: "
                                + known.stream()
                                        .map(it -> it.intent().stage() + " " + it.progress())
                                        .toList());
            } else if (areInformed && (answers.size() > 1 || (isKept && known.size() < living.size()))) {
                fail(one, known.size() + " of " + living.size() + " coordinators know " + one + ", as " + answers);
            }
        }
    }

    private boolean hasOutlivedPermit(VmId vm) {
        return Optional.ofNullable(cell.oracle.latest())
                .flatMap(record -> new Obstacles(cell, record).outlived(vm).findAny())
                .isPresent();
    }

    private void noteWhoMayKnowOutcome(Command one) {
        List<Integer> agents = agents();
        for (SimPlanner it : living) {
            if (it.find(one.request.intent().id())
                    .flatMap(TrackedIntent::outcome)
                    .isPresent()) {
                cell.hosts().stream()
                        .filter(host -> !it.isCutOffFrom(host))
                        .forEach(host -> one.told[host.index] = agents.get(host.index));
            }
        }
    }

    private boolean mayAnAgentKnowOutcome(Command one) {
        return cell.hosts().stream()
                .anyMatch(host -> host.agent.isUp() && one.told[host.index] == host.agent.process());
    }

    private boolean isRemembered(Command one) {
        return mayAnAgentKnowOutcome(one)
                || living.stream()
                        .anyMatch(it -> it.find(one.request.intent().id()).isPresent());
    }

    private void shown(Command one, VmIntent.Result result) {
        if (one.endedNs == NEVER) {
            one.endedNs = cell.time.nowNs();
            one.result = result;
            cell.trace.note(one.endedNs, "outcome: " + one);
        } else if (result.stage() != one.result.stage() && one.goal() == Goal.START) {
            fail(one, "a coordinator shows " + one + " as " + result);
        } else if (result.stage() == Stage.DONE) {
            // A guest may obey a shutdown that has failed. The coordinators must agree in the end.
            one.result = result;
        }
    }

    private void fail(Command one, String what) {
        one.isClosed = true;
        cell.oracle.broken("INTENT", what);
    }

    private List<Integer> agents() {
        return cell.hosts().stream()
                .map(host -> host.agent.isUp() ? host.agent.process() : -1)
                .toList();
    }

    void placedByOwner(VmId vm) {
        look();
        placedNs.put(vm, cell.time.nowNs());
    }

    private boolean isPlacedAfter(VmId vm, long atNs) {
        return placedNs.getOrDefault(vm, 0L) > atNs;
    }

    void startsByRecovery(SimHost on, VmId vm) {
        List<Command> starts = of(vm, goal -> goal == Goal.START);
        // A stop that died with its host leads to a failover, which no command has caused. DefinitionWatch judges it.
        boolean isStopLost = recovery.history
                .last(vm, IntentWatch::isRunOrStop)
                .filter(last -> last.kind == VmChange.Kind.STOP && !last.isKnownTo(on))
                .isPresent();
        boolean isFailover = isStopLost && starts.stream().allMatch(one -> one.request.isDraft());
        for (Command one : of(vm, goal -> !goal.migrates())) {
            boolean saidOff = one.goal().stops()
                    ? one.result.stage() == Stage.DONE && (!isStopLost || isRemembered(one))
                    : one.result.stage() == Stage.FAILED
                            && one.wasOff
                            && !isFailover
                            && lastRun(vm).filter(run -> run.atNs > one.askedNs).isEmpty();
            boolean isAskedAgain = isPlacedAfter(vm, one.askedNs)
                    || starts.stream()
                            .anyMatch(other -> other.request != one.request
                                    && (one.goal().stops() ? other.answeredNs : other.endedNs) > one.askedNs);
            if (saidOff && !isAskedAgain) {
                fail(one, "recovery starts the VM on " + on.id + " after " + one);
            }
        }
        recovery.history
                .last(vm, IntentWatch::isRunOrStop)
                .filter(last -> last.kind == VmChange.Kind.STOP
                        && last.isKnownTo(on)
                        && lastRun(vm).filter(ordered::contains).isEmpty())
                // To a host that has missed the stop, the owner's later edit asks for the restart.
                .filter(stop -> recovery.history
                        .optionalEditsSince(stop)
                        .allMatch(edit -> stop.fedNs[edit.host.index] <= edit.atNs))
                .ifPresent(stop -> requireLater(starts, stop.atNs, "started on " + on.id));
    }

    void stopsForOperator(SimHost on, VmId vm) {
        lastRun(vm).ifPresent(ordered::add);
        requireLater(of(vm, Goal::stops), placedNs.getOrDefault(vm, 0L), "stopped on " + on.id);
    }

    void migrates(SimHost from, VmId vm, HostId to) {
        Catalog catalog = recovery.catalog(from);
        VmOrigin.Home assigned = new VmOrigin.Home(to, VmOrigin.Cause.REQUESTED);
        if (recovery.domains(from).isSettled(vm)
                && catalog.vm(vm)
                        .filter(entry -> catalog.origin(entry).homes().contains(assigned))
                        .isPresent()) {
            requireLater(of(vm, Goal::migrates), placedNs.getOrDefault(vm, 0L), "migrated to " + to);
        }
    }

    private void requireLater(List<Command> causes, long ownersActNs, String act) {
        if (!causes.isEmpty() && causes.stream().allMatch(one -> one.answeredNs <= ownersActNs)) {
            cell.oracle.broken(
                    "INTENT",
                    "a VM is " + act + " against its owner's act at " + ownersActNs / SimCell.MILLI
                            + " ms, which followed " + causes);
        }
    }

    private List<Command> of(VmId vm, Predicate<Goal> goals) {
        look();
        return commands.stream()
                .filter(one -> one.vm.equals(vm) && goals.test(one.goal()))
                .toList();
    }

    private Optional<VmChange> lastRun(VmId vm) {
        return recovery.history.last(vm, change -> change.kind == VmChange.Kind.RUN);
    }

    private static boolean isRunOrStop(VmChange change) {
        return change.kind == VmChange.Kind.RUN || change.kind == VmChange.Kind.STOP;
    }
}
