package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.StatusReport;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.KnownParts;
import io.quorumfence.coordinator.cell.StatusReader;
import io.quorumfence.coordinator.cell.UnreadableAnswer;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.Basis;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.GateCommand;
import io.quorumfence.coordinator.gate.core.GateObservation;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.gate.core.GateStep;
import io.quorumfence.coordinator.gate.core.StartGate;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.quorumfence.wire.api.StatusMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator with the production gate in it. What it does for the gate is what its shell does: it polls the agents,
 * whose status goes through the report and the reader of production, and carries questions over the gates' network. Its
 * clock is its own.
 */
public final class SimCoordinator {
    private static final long REST_NS = 5_000 * SimCell.MILLI;
    public static final long BUSY_NS = 500 * SimCell.MILLI;
    private static final long STATUS_MS = 1_000;

    private final SimCell cell;
    final int place;
    private final CellId id;
    private final SimClock clock;
    private final GatePolicy policy;
    private final Map<String, LongConsumer> callers = new HashMap<>();
    private GateState state;
    /** Which process of it; what an earlier one asked for is not heard any more. */
    private int process;

    private boolean busy;
    private long wakes;
    private long restNs = REST_NS;
    private Runnable decided = () -> {};

    /** Whether calls wait as long as a real coordinator does by default. Otherwise they give up early. */
    public boolean patient;

    /** What each agent reports of the storages on its host. */
    Function<SimHost, List<Redundancy>> redundancy = host -> List.of();

    public SimCoordinator(SimCell cell, long permitTtlMs, int ratePpm) {
        this(cell, cell.faults.gates(), permitTtlMs, ratePpm);
    }

    /** @param place the index of the host whose networks it uses, or that of the gates' side */
    SimCoordinator(SimCell cell, int place, long permitTtlMs, int ratePpm) {
        this.cell = cell;
        this.place = place;
        id = cell.host(0).config.cell();
        clock = new SimClock(ratePpm);
        clock.boot(0, 1_000_000 * SimCell.MILLI);
        policy = GatePolicy.standard().with(STATUS_MS, permitTtlMs);
        state = fresh();
        pollAll();
    }

    private GateState fresh() {
        List<HostId> hosts = cell.hosts().stream().map(host -> host.id).toList();
        return GateState.of(policy, Map.of(id, hosts), List.of());
    }

    private void pollAll() {
        cell.hosts().forEach(host -> poll(host, process));
    }

    /** Takes the default settings, as recovery requires, and tells the listener of each verdict. */
    void serve(Runnable listener) {
        patient = true;
        restNs = 1_000 * SimCell.MILLI;
        decided = listener;
    }

    /** The process dies. */
    void stop() {
        process++;
    }

    Optional<CellFacts> facts() {
        return state.cell(id).flatMap(known -> CellFacts.of(CellView.of(known, policy, nowNs())));
    }

    CellView view() {
        return CellView.of(state.cell(id).orElseThrow(), policy, nowNs());
    }

    GateState state() {
        return state;
    }

    long nowNs() {
        return clock.read(cell.time.nowNs());
    }

    /** It begins anew and remembers nothing; who asked asks again, if he likes. */
    public void restart() {
        process++;
        busy = false;
        state = fresh();
        callers.clear();
        pollAll();
    }

    /** Asks, or asks again; the caller hears of a permit only, and once. */
    public void ask(String request, StartQuestion question, LongConsumer allowed) {
        callers.put(request, allowed);
        take(new GateObservation.StartAsked(0, request, question));
        tell(request);
    }

    public void cancel(String request) {
        callers.remove(request);
        take(new GateObservation.CancelAsked(0, request));
    }

    private void take(GateObservation seen) {
        GateStep step = StartGate.step(state, seen, nowNs());
        state = step.next();
        step.events().forEach(event -> tell(event.request().id()));
        step.commands().forEach(this::carryOut);
        if (!step.events().isEmpty()) {
            decided.run();
        }
    }

    private void tell(String request) {
        LongConsumer caller = callers.get(request);
        if (caller != null && verdict(request) instanceof Verdict.Allow allow) {
            callers.remove(request);
            caller.accept(allow.permit().id());
        }
    }

    public @Nullable Verdict verdict(String request) {
        return state.request(request).map(known -> known.shown()).orElse(null);
    }

    private void carryOut(GateCommand command) {
        int mine = process;
        if (command instanceof GateCommand.SetPace pace) {
            busy = pace.isBusy();
            if (busy) {
                cell.hosts().forEach(host -> pollSoon(host));
            }
        } else if (command instanceof GateCommand.WakeAt wake) {
            long number = ++wakes;
            cell.time.at(clock.trueAt(wake.atNs()), () -> {
                if (number == wakes && mine == process) {
                    take(new GateObservation.TimePassed());
                }
            });
        } else if (command instanceof GateCommand.AskHost ask) {
            call(
                    ask.host(),
                    AgentLimits.standard().absenceMs(),
                    reply -> new RequestObservation.AbsenceAsked(reply, ask.vm()),
                    answer -> new GateObservation.HostAnswered(ask.id(), ask.call(), said(answer)));
        } else if (command instanceof GateCommand.AskPermit ask) {
            StartQuestion q = ask.question();
            call(
                    ask.agent(),
                    recordChangeMs(ask.agent()),
                    reply -> new RequestObservation.GrantAsked(
                            reply, ask.id(), q.vm(), q.lastHost(), q.destination(), basis(ask.basis()), ask.ttlMs()),
                    answer -> new GateObservation.PermitAnswered(ask.id(), ask.call(), permit(answer)));
        } else if (command instanceof GateCommand.EndPermit end) {
            call(
                    end.agent(),
                    recordChangeMs(end.agent()),
                    reply -> new RequestObservation.EndAsked(reply, end.permit(), false),
                    answer -> new GateObservation.EndAnswered(end.id(), end.call(), permit(answer)));
        }
    }

    private long recordChangeMs(HostId agent) {
        var track = state.cell(id).orElseThrow().agents().get(agent);
        return AgentLimits.standard().permitMs()
                + (track == null ? 0 : track.storage().recordChangeMs());
    }

    private void call(
            HostId agent,
            long timeoutMs,
            java.util.function.Function<io.quorumfence.model.ReplyId, RequestObservation> question,
            java.util.function.Function<@Nullable ReplyCommand, GateObservation> answered) {
        int mine = process;
        long timeoutNs = patient ? timeoutMs * SimCell.MILLI : SimCalls.TIMEOUT_NS;
        cell.calls.call(place, cell.host(agent), timeoutNs, question, answer -> {
            if (mine == process) {
                take(answered.apply(answer));
            }
        });
    }

    // --- what the agents' interface and the coordinator's client make of questions and answers

    private static PermitBasis basis(Basis basis) {
        if (basis instanceof Basis.HostWord word) {
            return new PermitBasis.HostSays(word.host(), new Incarnation(word.counter(), word.bootId()), word.rung());
        }
        return new PermitBasis.ProvenClaim(((Basis.Proven) basis).token());
    }

    private static HostAnswer said(@Nullable ReplyCommand answer) {
        return answer instanceof ReplyCommand.ReplyAbsence said
                ? new HostAnswer.Said(
                        said.host(),
                        said.life().counter(),
                        said.life().bootId(),
                        HostAnswer.Word.valueOf(said.answer().name()),
                        said.detail())
                : new HostAnswer.NoAnswer("no answer");
    }

    private static PermitAnswer permit(@Nullable ReplyCommand answer) {
        if (answer instanceof ReplyCommand.ReplyPermit given) {
            Permit p = given.permit();
            return new PermitAnswer.Decided(PermitView.of(p));
        }
        return answer instanceof ReplyCommand.ReplyRefused no
                ? new PermitAnswer.Rejected(no.code(), no.detail(), no.retryable())
                : new PermitAnswer.NoAnswer("no answer", true);
    }

    // --- polls

    private final Map<HostId, Long> polls = new HashMap<>();

    private void pollSoon(SimHost host) {
        poll(host, process);
    }

    /** One at a time of each agent; a newer one takes the place of what was to come. */
    private void poll(SimHost host, int mine) {
        long number = polls.merge(host.id, 1L, Long::sum);
        long startedNs = nowNs();
        boolean[] ended = {false};
        java.util.function.Consumer<AgentReport> end = report -> {
            if (ended[0] || mine != process || polls.getOrDefault(host.id, 0L) != number) {
                return;
            }
            ended[0] = true;
            take(new GateObservation.StatusSeen(id, host.id, report));
            cell.time.after(busy ? BUSY_NS : restNs, () -> {
                if (mine == process && polls.getOrDefault(host.id, 0L) == number) {
                    poll(host, mine);
                }
            });
        };
        cell.network.call(place, host.index, () -> {
            AgentState agent = host.agent.state();
            if (agent != null && host.agent.isResponsive()) {
                StatusMessage status = StatusReport.message(
                                agent,
                                null,
                                cell.disks.of(host)::withAlerts,
                                CoreView.of(agent)
                                        .known()
                                        .map(RecordMessage::of)
                                        .orElse(null),
                                host.nowNs())
                        .ofProcess(null, false, null, redundancy.apply(host));
                cell.network.answer(host.index, place, () -> end.accept(read(host, status, startedNs)));
            }
        });
        cell.time.after(
                STATUS_MS * SimCell.MILLI, () -> end.accept(new AgentReport.Silent("no answer", startedNs, nowNs())));
    }

    private AgentReport read(SimHost host, StatusMessage status, long startedNs) {
        try {
            return new AgentReport.Answered(
                    StatusReader.read(status, id, host.id, KnownParts.Lists.NONE), startedNs, nowNs());
        } catch (UnreadableAnswer e) {
            throw new IllegalStateException("the coordinator cannot read its agent's status: " + e.getMessage(), e);
        }
    }
}
