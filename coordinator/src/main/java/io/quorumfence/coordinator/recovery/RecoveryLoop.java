package io.quorumfence.coordinator.recovery;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.gate.GateListener;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.core.GateEvent;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.step.BurstLimit;
import io.quorumfence.wire.api.RecordMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Feeds one cell's planner and carries out its commands. Belongs to the gate's event loop, and decides nothing. */
public final class RecoveryLoop implements GateListener {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryLoop.class);
    private static final long CALL_MS = 6_000;
    private static final long TICK_MS = 500;
    private static final int RESTING_TICKS = 4;
    private static final long BATCH_MS = 25;
    /** A large failover asks for a step all the time, and its starts need the CPU of the coordinator's host. */
    private static final int PAUSE_PER_STEP = 9;

    private static final long POLL_PAUSE_MS = 100;
    /** After a quiet time, so much of the pauses between polls, and between steps, is left out. */
    private static final Duration BURST = Duration.ofMillis(800);

    private static final long LIMIT_REPEAT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int EFFECT_LOOKS = 30;
    private static final String NO_DEFINITION =
            "no agent that answers has a definition of the VM; boot its host, or define it again";

    private final Vertx vertx;
    private final GateLoop gate;
    private final AgentCalls calls;
    private final CellId cell;
    private final Planner planner;
    private final RecoveryMetrics metrics;
    private final Map<HostId, Long> limitDueNs = new HashMap<>();
    private final Map<HostId, BurstLimit> polls = new HashMap<>();
    private final BurstLimit steps;
    /** The hosts whose latest status is missing, or shows an alert or a suspicion. */
    private final Set<HostId> troubled = new HashSet<>();

    /** The hosts and paths whose latest call has failed. */
    private final Set<List<?>> failing = new HashSet<>();

    /** The latest survey of each host. A report leaves out the measurements that it had. */
    private final Map<HostId, RecoveryCalls.Survey> surveys = new HashMap<>();

    private List<VmStatus> statuses = List.of();
    private Risks risks = Risks.NONE;
    private Map<VmId, String> logged = Map.of();
    private int restingTicks;
    private boolean isStepDue;
    private long recordVersion;

    private RecoveryLoop(
            Vertx vertx, GateLoop gate, AgentCalls calls, CellId cell, Planner planner, MeterRegistry meters) {
        this.vertx = vertx;
        this.gate = gate;
        this.calls = calls;
        this.cell = cell;
        this.planner = planner;
        metrics = new RecoveryMetrics(meters, cell);
        steps = new BurstLimit(BURST, gate.nowNs());
    }

    /** Starts a loop for each cell with recovery, on the networks on which the gate's calls reach the agents. */
    public static Map<CellId, RecoveryLoop> startAll(
            Vertx vertx, GateLoop gate, AgentCalls gateCalls, CoordinatorConfig config, MeterRegistry meters) {
        Map<CellId, RecoveryLoop> loops = new LinkedHashMap<>();
        config.recovery().forEach((cell, settings) -> {
            Planner planner = new Planner(
                    cell,
                    settings,
                    Long.toHexString(UUID.randomUUID().getLeastSignificantBits()),
                    gate.state().policy());
            // Connections of its own: long polls must not take the gate's.
            RecoveryLoop loop = new RecoveryLoop(vertx, gate, gateCalls.withOwnConnections(), cell, planner, meters);
            gate.listen(loop);
            vertx.setPeriodic(TICK_MS, id -> loop.tick());
            vertx.runOnContext(later -> config.cells()
                    .getOrDefault(cell, List.of())
                    .forEach(agent -> loop.poll(agent.host(), Cursor.START)));
            loops.put(cell, loop);
        });
        return loops;
    }

    public Planner planner() {
        return planner;
    }

    /** The planner's statuses, in which a VM without a catalog entry has the name that its host listed. */
    public List<VmStatus> statuses() {
        return statuses;
    }

    /** As of the latest step. */
    public Risks risks() {
        return risks;
    }

    /** Lets a VM that is down start as the catalog has it. */
    public Future<?> force(VmId vm) {
        return replace(latestRun(vm), run -> new RecoveryCalls.Edit(List.of(), List.of(), List.of(), run, null));
    }

    /** Ends the wish to restart a VM that is down. */
    public Future<?> forget(VmId vm) {
        return forget(latestRun(vm));
    }

    private Future<?> forget(RecoveryCalls.Run down) {
        return replace(down, run -> new RecoveryCalls.Edit(List.of(), List.of(), List.of(), null, run));
    }

    public Future<Receipt> shutDownCell(HostId agent, StopCalls.CellOrder order) {
        return call(agent, StopCalls.CELL, order);
    }

    /** Begins an intent. Only a balance names the hosts that were in service for its plan. */
    public TrackedIntent ask(VmId vm, VmIntent.Wish wish, VmIntent.Author author, List<HostId> inService) {
        stepSoon();
        return planner.intents().ask(vm, wish, author, inService, gate.nowNs());
    }

    /** Takes a stopped VM out of the catalog. One agent is enough. */
    public Future<?> discard(VmId vm) {
        RecoveryCalls.Run run = new RecoveryCalls.Run(vm, planner.catalog().lastRun(vm));
        Future<Receipt> done = noTaker();
        for (HostId host : planner.reporting()) {
            done = done.recover(cause -> call(host, InventoryCalls.DISCARD, run)
                    .compose(receipt -> receipt.accepted()
                            ? Future.succeededFuture(receipt)
                            : Future.failedFuture(receipt.detail())));
        }
        return done;
    }

    private Future<Receipt> noTaker() {
        return Future.failedFuture("no agent answers");
    }

    private RecoveryCalls.Run latestRun(VmId vm) {
        return new RecoveryCalls.Run(vm, planner.catalog().lastRun(vm));
    }

    /** Each agent that took the edit would publish a run of its own, so the next is asked only if one fails. */
    private Future<?> replace(RecoveryCalls.Run run, Function<RecoveryCalls.Run, RecoveryCalls.Edit> edit) {
        Future<Receipt> receipt = noTaker();
        // Only the host that has lost a VM's first run can tell that no definition of it is left.
        List<HostId> hosts = run.run() == 0
                ? planner.catalog().latestChange(run.vm()).map(Catalog.Change::by).stream()
                        .toList()
                : planner.reporting();
        for (HostId host : hosts) {
            receipt = receipt.recover(
                    cause -> runKnownTo(host, run).compose(known -> call(host, RecoveryCalls.EDIT, edit.apply(known))));
        }
        return receipt.compose(taken -> replaced(run, EFFECT_LOOKS));
    }

    /** An agent ignores an edit of a run that it lacks, and the latest run may have reached only this coordinator. */
    private Future<RecoveryCalls.Run> runKnownTo(HostId host, RecoveryCalls.Run latest) {
        if (planner.catalog().vm(latest.vm()).flatMap(planner::hold).isEmpty()) {
            return Future.succeededFuture(latest);
        }
        return entryOn(host, latest.vm(), Cursor.START)
                .compose(found -> found.filter(entry -> entry.run() == latest.run()
                                || (entry.run() < latest.run() && entry.state() != VmEntry.State.STOPPED))
                        .map(entry -> Future.succeededFuture(new RecoveryCalls.Run(entry.vm(), entry.run())))
                        .orElseGet(() -> Future.failedFuture(NO_DEFINITION)));
    }

    private Future<Optional<VmEntry>> entryOn(HostId host, VmId vm, Cursor from) {
        RecoveryCalls.Poll poll = new RecoveryCalls.Poll(from, planner.alertsFor(host));
        return call(host, RecoveryCalls.POLL, poll).compose(report -> {
            Catalog.Changes page = report.feed().changes();
            Optional<VmEntry> found =
                    page.vms().stream().filter(entry -> entry.vm().equals(vm)).findFirst();
            return found.isEmpty() && page.isPartial()
                    ? entryOn(host, vm, report.feed().next())
                    : Future.succeededFuture(found);
        });
    }

    /** An agent also confirms an edit that it ignores because it knows another run. */
    private Future<?> replaced(RecoveryCalls.Run run, int looks) {
        if (!latestRun(run.vm()).equals(run)) {
            step();
            return Future.succeededFuture();
        }
        return looks == 0
                ? Future.failedFuture("the catalog does not show it yet; see qf recovery, and try again")
                : vertx.timer(POLL_PAUSE_MS).compose(later -> replaced(run, looks - 1));
    }

    /** Sends an operator's edit to all agents that answer. Succeeds once one has it, and passes it on. */
    public Future<?> edit(RecoveryCalls.Edit edit) {
        List<HostId> agents = planner.reporting();
        if (agents.isEmpty()) {
            return noTaker();
        }
        List<Future<Receipt>> receipts = agents.stream()
                .map(host -> call(host, RecoveryCalls.EDIT, edit))
                .toList();
        return Future.any(receipts).andThen(done -> {
            if (done.succeeded()) {
                planner.catalog()
                        .merge(new Catalog.Changes(
                                List.of(), edit.policies(), edit.drains(), null, null, edit.origins()));
                try {
                    step();
                } catch (RuntimeException bug) {
                    // The agents have the edit, so its caller must not hear that it failed.
                    LOG.error("recovery: the planning step after an edit failed", bug);
                }
            }
        });
    }

    @Override
    public void decided(GateEvent event) {
        if (cell.equals(event.request().cell())) {
            stepSoon();
        }
    }

    /** A new record may hold a proof, which should not wait for the next tick. */
    @Override
    public void polled(CellId polled, HostId host, AgentReport report) {
        RecordMessage record =
                report instanceof AgentReport.Answered answer ? answer.status().record() : null;
        if (cell.equals(polled) && record != null && record.version() > recordVersion) {
            recordVersion = record.version();
            stepSoon();
        }
        boolean isCalm = report instanceof AgentReport.Answered answer
                && answer.status().isFit()
                && answer.status().alerts().isEmpty()
                && answer.status().hosts().stream().noneMatch(HostView::suspected);
        if (cell.equals(polled) && (isCalm ? troubled.remove(host) : troubled.add(host))) {
            stepSoon();
        }
    }

    private void poll(HostId host, Cursor cursor) {
        RecoveryCalls.Survey known = surveys.getOrDefault(host, RecoveryCalls.Survey.EMPTY);
        // An agent of 0.6 names no measurement, and would refuse both fields.
        Boolean atRest = known.measured() != null && isAtRest() ? true : null;
        call(
                        host,
                        RecoveryCalls.POLL,
                        new RecoveryCalls.Poll(cursor, planner.alertsFor(host), known.measured(), atRest))
                .map(report -> report.with(report.capacity().survey().withRowsOf(known.measured(), known)))
                .onSuccess(report -> surveys.put(host, report.capacity().survey()))
                .map(report -> gate.isStopped() ? report : take(host, cursor, report))
                .onComplete(report -> {
                    if (gate.isStopped()) {
                        return;
                    }
                    if (report.failed()) {
                        surveys.remove(host); // The agent may be of 0.6 again.
                        planner.jobs().unreported(host, Causes.of(report.cause()), gate.nowNs());
                        vertx.setTimer(TICK_MS, id -> poll(host, cursor));
                    } else {
                        RecoveryCalls.Feed feed = report.result().feed();
                        vertx.setTimer(feed.changes().isPartial() ? 1 : pauseMs(host), id -> poll(host, feed.next()));
                    }
                });
    }

    /** The pause joins the changes of a busy host. The few that one operator's command makes need not wait for it. */
    private long pauseMs(HostId host) {
        BurstLimit limit = polls.computeIfAbsent(host, any -> new BurstLimit(BURST, gate.nowNs()));
        limit.owe(TimeUnit.MILLISECONDS.toNanos(POLL_PAUSE_MS), gate.nowNs());
        return Math.max(1, limit.waitMs(gate.nowNs()));
    }

    /** An exception in here counts as a failed poll. */
    private RecoveryCalls.Report take(HostId host, Cursor cursor, RecoveryCalls.Report report) {
        long before = planner.catalog().sequence();
        boolean wasAtRest = planner.isAtRest();
        try {
            planner.reported(host, report, gate.nowNs());
            failing.remove(List.of(host));
        } catch (RuntimeException bug) {
            if (failing.add(List.of(host))) {
                LOG.error("Recovery cannot use the report of {}.", host, bug);
            }
            throw bug;
        }
        tellMemoryLimit(host, cursor, report);
        if (planner.catalog().sequence() != before
                || !planner.intents().areClosed()
                || (wasAtRest && !planner.isAtRest())) {
            stepSoon();
        }
        return report;
    }

    private void logCall(HostId host, String path, @Nullable Throwable failure) {
        if (failure != null && failing.add(List.of(host, path))) {
            LOG.warn("Recovery's call of {} on {} has failed: {}", path, host, Causes.of(failure));
        } else if (failure == null && failing.remove(List.of(host, path))) {
            LOG.info("Recovery's call of {} on {} works again.", path, host);
        }
    }

    /** The host must not offer its peers room that the planner would not use. Repeated, because a call may fail. */
    private void tellMemoryLimit(HostId host, Cursor before, RecoveryCalls.Report report) {
        if (!before.process().equals(report.feed().next().process())) {
            limitDueNs.remove(host);
        }
        long totalMiB = report.capacity().totalMiB();
        if (totalMiB > 0
                && planner.reporting().contains(host)
                && gate.nowNs() >= limitDueNs.getOrDefault(host, Long.MIN_VALUE)) {
            limitDueNs.put(host, gate.nowNs() + LIMIT_REPEAT_NS);
            var limit = new RecoveryCalls.MemoryLimit(planner.settings().commitLimitMiB(totalMiB));
            var unused = call(host, RecoveryCalls.MEMORY, limit);
        }
    }

    private boolean isAtRest() {
        return planner.isAtRest() && troubled.isEmpty();
    }

    /** At rest a step only finds that nothing has changed, and whatever is urgent asks for one itself. */
    private void tick() {
        if (!isAtRest() || ++restingTicks % RESTING_TICKS == 0) {
            stepSoon();
        }
    }

    private void stepSoon() {
        if (!isStepDue && !gate.isStopped()) {
            isStepDue = true;
            long pauseMs = Math.min(TICK_MS / 2, steps.waitMs(gate.nowNs()));
            vertx.setTimer(Math.max(planner.intents().areClosed() ? BATCH_MS : 1, pauseMs), id -> {
                isStepDue = false;
                long begunNs = gate.nowNs();
                step();
                steps.owe(PAUSE_PER_STEP * (gate.nowNs() - begunNs), gate.nowNs());
            });
        }
    }

    private void step() {
        planner.jobs().planning().run(this::plan, gate.nowNs());
    }

    private void plan() {
        Optional<CellFacts> facts = gate.state()
                .cell(cell)
                .flatMap(state -> CellFacts.of(CellView.of(state, gate.state().policy(), gate.nowNs())));
        List<RecoveryCommand.AskGate> asks = new ArrayList<>();
        for (RecoveryCommand command :
                planner.step(facts, id -> gate.request(id).map(StartRequest::shown), gate.nowNs())) {
            if (command instanceof RecoveryCommand.AskGate ask) {
                asks.add(ask);
            } else {
                carryOut(command).onComplete(result -> LOG.debug("recovery: {}: {}", command, result));
            }
        }
        if (!asks.isEmpty()) {
            gate.askAll(
                    asks.stream().map(RecoveryCommand.AskGate::id).toList(),
                    asks.stream().map(RecoveryCommand.AskGate::question).toList(),
                    0);
        }
        List<VmStatus> now = planner.statuses().stream().map(this::named).toList();
        if (!now.equals(statuses) || planner.survives() != risks.survives()) {
            statuses = now;
            risks = Risks.of(planner.survives(), statuses);
            metrics.update(statuses, risks);
            logChanges();
        }
    }

    private VmStatus named(VmStatus vm) {
        return !vm.name().equals(vm.vm().toString())
                ? vm
                : gate.state()
                        .cell(cell)
                        .map(state -> state.lastKnown().get(vm.vm()))
                        .filter(seen -> !seen.name().isEmpty())
                        .map(seen -> vm.named(seen.name()))
                        .orElse(vm);
    }

    private Future<?> carryOut(RecoveryCommand command) {
        if (command instanceof RecoveryCommand.BidForLead lead) {
            return call(lead.agent(), RecoveryCalls.LEAD, lead.bid()).onSuccess(receipt -> {
                planner.bidAnswered(receipt.accepted(), gate.nowNs());
                if (receipt.accepted()) {
                    stepSoon();
                }
            });
        }
        if (command instanceof RecoveryCommand.MigrateVm migrate) {
            return call(migrate.agent(), RecoveryCalls.MIGRATE, migrate.order());
        }
        if (command instanceof RecoveryCommand.Accept accept) {
            return call(accept.agent(), RecoveryCalls.DESTINATIONS, accept.destinations());
        }
        if (command instanceof RecoveryCommand.EditCatalog change) {
            return edit(change.edit());
        }
        if (command instanceof RecoveryCommand.ForgetRun down) {
            return forget(down.run());
        }
        if (command instanceof RecoveryCommand.Tell<?> tell) {
            return tell(tell);
        }
        if (command instanceof RecoveryCommand.DropPermit drop) {
            return gate.endPermit(cell, drop.agent(), drop.permit(), "recovery did not use it", false);
        }
        if (command instanceof RecoveryCommand.EndReservation end) {
            return gate.endPermit(cell, end.agent(), end.permit(), "the migration failed", true);
        }
        return gate.cancel(((RecoveryCommand.CancelRequest) command).id());
    }

    private <Q extends Record> Future<Receipt> tell(RecoveryCommand.Tell<Q> command) {
        return call(command.agent(), command.endpoint(), command.order());
    }

    private <Q extends Record, A extends Record> Future<A> call(HostId host, AgentEndpoint<Q, A> endpoint, Q body) {
        return gate.address(cell, host)
                .map(agent -> calls.post(agent, endpoint, body, CALL_MS))
                .orElseGet(() -> Future.failedFuture("its agent is not configured here"))
                .andThen(result -> logCall(host, endpoint.path(), result.cause()));
    }

    private void logChanges() {
        Map<VmId, String> now = new HashMap<>();
        for (VmStatus vm : statuses) {
            String state = vm.phase().word() + " host=" + vm.host()
                    + (vm.destination() == null ? "" : " to=" + vm.destination());
            String shown = state + (VmStatus.isAboutRisk(vm.code()) ? vm.code() : "");
            now.put(vm.vm(), shown);
            if (!shown.equals(logged.get(vm.vm()))) {
                LOG.info("recovery vm={} name={} state={} {} {}", vm.vm(), vm.name(), state, vm.code(), vm.detail());
            }
        }
        logged = now;
    }
}
