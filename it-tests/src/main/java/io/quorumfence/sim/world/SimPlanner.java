package io.quorumfence.sim.world;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.Stopping.CellStop;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.shutdown.CellShutdownCalls;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmIntent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One coordinator process with the production planner and gate. It does for the planner what RecoveryLoop does. */
public final class SimPlanner {
    private static final long TICK_NS = 500 * SimCell.MILLI;
    private static final long POLL_PAUSE_NS = 100 * SimCell.MILLI;
    private static final long POLL_LIMIT_NS = 1_200 * SimCell.MILLI;
    private static final long BATCH_NS = 25 * SimCell.MILLI;

    /** As if the timer of its steps had been lost. */
    public boolean skipsSteps;

    /** How often it has asked its gate for a permit. */
    public int requests;

    private final SimCell cell;
    private final SimRecovery recovery;
    private final SimCoordinator gate;
    private final Planner planner;
    /** When the open poll of each agent was sent. */
    private final Map<HostId, Long> polledNs = new HashMap<>();

    private final Map<HostId, Cursor> cursors = new HashMap<>();
    private boolean isAlive = true;
    private boolean isStepDue;

    SimPlanner(SimCell cell, SimRecovery recovery, int place, String process) {
        this.cell = cell;
        this.recovery = recovery;
        gate = new SimCoordinator(cell, place, 120_000, 0);
        gate.serve(this::stepSoon);
        RecoverySettings base = RecoverySettings.standard(recovery.mode);
        RecoverySettings settings = new RecoverySettings(
                base.mode(),
                base.reserveMemoryMiB(),
                base.memoryCommitPercent(),
                base.slowStorage(),
                base.migrationTransport(),
                base.migrationPlane(),
                base.migrationUnsafe(),
                recovery.moves);
        planner = new Planner(
                cell.host(0).config.cell(), settings, process, gate.state().policy());
        cell.time.after(cell.upTo(TICK_NS), this::tick);
    }

    /** The process dies. What it has sent still arrives. */
    public void kill() {
        isAlive = false;
        gate.stop();
    }

    /** What {@code qf recovery} shows for the VM. */
    public Optional<String> status(VmId vm) {
        return planner.statuses().stream()
                .filter(status -> isAlive && status.vm().equals(vm))
                .map(status -> status.phase().word() + " " + status.code() + " " + status.detail())
                .findFirst();
    }

    /** Gives the hosts storages of their own, with these answers. */
    public void hostStorages(Function<SimHost, List<Redundancy>> answers) {
        gate.redundancy = answers;
    }

    /** For reading only. */
    public Planner planner() {
        return planner;
    }

    /** What the API does for {@code qf vm start}, {@code shutdown}, {@code stop} and {@code migrate}. */
    public TrackedIntent ask(VmId vm, VmIntent.Wish wish) {
        var author = new VmIntent.Author("operator", "", cell.time.nowNs() / SimCell.MILLI);
        return watch(planner.intents().ask(vm, wish, author, List.of(), gate.nowNs()));
    }

    /** The intent as this coordinator shows it. */
    public Optional<TrackedIntent> find(String intent) {
        return planner.intents().find(intent, gate.nowNs());
    }

    private TrackedIntent watch(TrackedIntent request) {
        stepSoon();
        VmIntent intent = request.intent();
        recovery.watch.requested(vm -> intent.goal() == VmIntent.Goal.START
                && intent.vm().equals(vm)
                && request.outcome().isEmpty());
        return request;
    }

    /** As {@code qf host drain}. */
    public void drain(SimHost host, String why) {
        setDrained(host, true, why, false);
    }

    /** As {@code qf plan --lose}. */
    public List<VmStatus> planLoss(SimHost host) {
        return planner.planLoss(host.id, gate.facts().orElseThrow(), gate.nowNs());
    }

    /** The estimate of {@code qf plan --drain}. */
    public MigrationEstimate planDrain(SimHost host) {
        return planner.estimate(host.id, planner.planDrain(host.id, gate.facts().orElseThrow(), gate.nowNs()));
    }

    /** As {@code qf cell balance --dry-run}. Empty while the cell is busy. */
    public Optional<BalancePlan> planBalance() {
        return gate.facts()
                .filter(facts -> planner.balanceObstacle(facts, gate.nowNs()).isEmpty())
                .map(facts -> planner.planBalance(facts, gate.nowNs()).get());
    }

    /** Asks for one move of the plan. */
    public TrackedIntent balance(BalancePlan plan, VmId vm, HostId to) {
        return watch(planner.intents()
                .ask(
                        vm,
                        new VmIntent.Wish(VmIntent.Goal.BALANCE, to, null, false),
                        new VmIntent.Author("operator", "", cell.time.nowNs() / SimCell.MILLI),
                        plan.hosts().stream().map(BalancePlan.Load::host).toList(),
                        gate.nowNs()));
    }

    /** As {@code qf vm migrate}. */
    public void migrate(VmId vm, SimHost to) {
        ask(vm, new VmIntent.Wish(VmIntent.Goal.MIGRATE, to.id, null, false));
    }

    /** As {@code qf host resume}. */
    public void resume(SimHost host, boolean returnVms) {
        setDrained(host, false, "", returnVms);
    }

    private void setDrained(SimHost host, boolean drained, String why, boolean returnVms) {
        Catalog.Drain drain = new Catalog.Drain(host.id, cell.time.nowNs(), drained, "operator", why);
        edit(MoveEdits.drain(planner.catalog(), drain, returnVms));
    }

    /** Sends an operator's edit to the agents. It shows in the planner after their next reports. */
    public void edit(RecoveryCalls.Edit edit) {
        planner.reporting().forEach(host -> tell(host, RecoveryCalls.EDIT, edit));
    }

    public void send(StopCalls.Stop order) {
        tell(order.at().host(), StopCalls.STOP, order);
    }

    public void send(HostId host, StopCalls.CellOrder order) {
        tell(host, StopCalls.CELL, order);
    }

    /** What {@code qf cell shutdown} would send now. */
    public StopCalls.CellOrder cellOrder(long deadlineMs) {
        return ((CellShutdownCalls.Send) shutdownCalls().order(deadlineMs, "operator", wallMs())).order();
    }

    /** As {@code qf cell shutdown}. */
    public void shutDownCell(long deadlineMs) {
        sendIfDecided(shutdownCalls().order(deadlineMs, "operator", wallMs()));
        cell.time.after(500 * SimCell.MILLI, () -> watchShutdown(new SimShutdownBySsh(recovery, cell)));
    }

    /** The command ends with its coordinator. */
    private void watchShutdown(SimShutdownBySsh ssh) {
        if (isAlive) {
            CellStop now = shutdownCalls().show();
            ssh.follow(now);
            boolean isOver = List.of("cancelled", "powering-off", "off").contains(now.state())
                    || now.running().isEmpty();
            if (!isOver) {
                cell.time.after(500 * SimCell.MILLI, () -> watchShutdown(ssh));
            } else {
                ssh.follow(now);
            }
        }
    }

    /** As {@code qf cell shutdown --cancel}. */
    public void cancelCellShutdown() {
        sendIfDecided(shutdownCalls().cancel("operator", wallMs()));
    }

    public CellShutdownCalls shutdownCalls() {
        return new CellShutdownCalls(view(), planner);
    }

    private void sendIfDecided(CellShutdownCalls.Decision decision) {
        if (decision instanceof CellShutdownCalls.Send it) {
            it.agents().forEach(host -> send(host, it.order()));
        }
    }

    private long wallMs() {
        return cell.time.nowNs() / SimCell.MILLI;
    }

    boolean isAlive() {
        return isAlive;
    }

    boolean isCutOffFrom(SimHost host) {
        return IntStream.range(0, cell.faults.planes())
                .allMatch(plane -> cell.faults.isCut(plane, gate.place, host.index));
    }

    CellView view() {
        return gate.view();
    }

    private void tick() {
        if (isAlive) {
            for (SimHost host : cell.hosts()) {
                long limitNs = POLL_LIMIT_NS + 2 * cell.faults.delayNs;
                if (cell.time.nowNs() - polledNs.getOrDefault(host.id, -limitNs) >= limitNs) {
                    poll(host);
                }
            }
            stepSoon();
            cell.time.after(TICK_NS, this::tick);
        }
    }

    private void poll(SimHost host) {
        long sentNs = cell.time.nowNs();
        polledNs.put(host.id, sentNs);
        RecoveryCalls.Poll poll = new RecoveryCalls.Poll(cursors.getOrDefault(host.id, Cursor.START), List.of());
        Consumer<RecoveryCalls.Report> answered = report -> {
            if (isAlive && polledNs.replace(host.id, sentNs, cell.time.nowNs())) {
                cursors.put(host.id, report.feed().next());
                long before = planner.catalog().sequence();
                planner.reported(host.id, report, gate.nowNs());
                if (planner.catalog().sequence() != before || !planner.intents().areClosed()) {
                    stepSoon();
                }
                cell.time.after(POLL_PAUSE_NS, () -> poll(host));
            }
        };
        Consumer<String> failed = why -> planner.jobs().unreported(host.id, why, gate.nowNs());
        recovery.agent(host).call(gate.place, RecoveryCalls.POLL, poll, answered, failed);
    }

    private void stepSoon() {
        if (!isStepDue) {
            isStepDue = true;
            cell.time.after(BATCH_NS, () -> {
                isStepDue = false;
                if (isAlive && !skipsSteps) {
                    planner.jobs().planning().run(this::step, gate.nowNs());
                }
            });
        }
    }

    private void step() {
        planner.step(gate.facts(), id -> Optional.ofNullable(gate.verdict(id)), gate.nowNs())
                .forEach(this::carryOut);
    }

    private void carryOut(RecoveryCommand command) {
        if (cell.trace.isOn()) {
            cell.trace.note(cell.time.nowNs(), "planner: " + command);
        }
        if (command instanceof RecoveryCommand.AskGate ask) {
            requests++;
            recovery.intents.look();
            recovery.guests.checkOrder(ask.question().vm(), planner.catalog());
            gate.ask(
                    ask.id(),
                    ask.question(),
                    permit -> cell.allowed(ask.question().vm(), permit));
        } else if (command instanceof RecoveryCommand.CancelRequest cancel) {
            gate.cancel(cancel.id());
        } else if (command instanceof RecoveryCommand.BidForLead lead) {
            call(lead.agent(), RecoveryCalls.LEAD, lead.bid(), receipt -> {
                planner.bidAnswered(receipt.accepted(), gate.nowNs());
                if (receipt.accepted()) {
                    stepSoon();
                }
            });
        } else if (command instanceof RecoveryCommand.MigrateVm move) {
            if (isEvacuation(move) && !cell.disks.mayMigrateBeforeReset(cell.host(move.agent()))) {
                recovery.hardware.checkMove(
                        cell.host(move.agent()),
                        cell.host(move.order().destination()),
                        move.order().vm());
            }
            tell(move.agent(), RecoveryCalls.MIGRATE, move.order());
        } else if (command instanceof RecoveryCommand.Accept accept) {
            SimHost host = cell.host(accept.agent());
            cell.network.call(gate.place, host.index, () -> cell.disks.of(host).accepted(accept.destinations()));
        } else if (command instanceof RecoveryCommand.EditCatalog change) {
            edit(change.edit());
        } else if (command instanceof RecoveryCommand.ForgetRun down) {
            planner.reporting().stream()
                    .findFirst()
                    .ifPresent(host -> tell(
                            host,
                            RecoveryCalls.EDIT,
                            new RecoveryCalls.Edit(List.of(), List.of(), List.of(), null, down.run())));
        } else if (command instanceof RecoveryCommand.Tell<?> order) {
            tell(order);
        } else if (command instanceof RecoveryCommand.DropPermit drop) {
            end(drop.agent(), drop.permit(), false);
        } else if (command instanceof RecoveryCommand.EndReservation failed) {
            end(failed.agent(), failed.permit(), true);
        }
    }

    /** The planner may still order a shutdown's migrations for some seconds after the host has stopped waiting. */
    private boolean isEvacuation(RecoveryCommand.MigrateVm move) {
        return !cell.host(move.agent()).tmpfs.isShuttingDown
                && !planner.catalog().isDrained(move.agent())
                && !recovery.draining.contains(move.agent())
                && planner.returns().stream()
                        .noneMatch(back -> back.state() == ReturnStatus.State.RETURNING
                                && back.entry().vm().equals(move.order().vm()));
    }

    private <Q extends Record> void tell(RecoveryCommand.Tell<Q> command) {
        tell(command.agent(), command.endpoint(), command.order());
    }

    private <Q extends Record> void tell(HostId host, AgentEndpoint<Q, RecoveryCalls.Receipt> endpoint, Q order) {
        call(host, endpoint, order, receipt -> {});
    }

    private void end(HostId agent, long permit, boolean idle) {
        cell.calls.call(
                gate.place, cell.host(agent), id -> new RequestObservation.EndAsked(id, permit, idle), reply -> {});
    }

    private <Q extends Record, T extends Record> void call(
            HostId id, AgentEndpoint<Q, T> endpoint, Q request, Consumer<T> answered) {
        recovery.agent(cell.host(id)).call(gate.place, endpoint, request, answered);
    }
}
