package io.quorumfence.coordinator.gate;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cell.AgentReply;
import io.quorumfence.coordinator.cell.AgentWatch;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.GateCommand;
import io.quorumfence.coordinator.gate.core.GateCommand.AskHost;
import io.quorumfence.coordinator.gate.core.GateCommand.AskPermit;
import io.quorumfence.coordinator.gate.core.GateCommand.Attach;
import io.quorumfence.coordinator.gate.core.GateCommand.EndPermit;
import io.quorumfence.coordinator.gate.core.GateCommand.NameSiblings;
import io.quorumfence.coordinator.gate.core.GateCommand.SetPace;
import io.quorumfence.coordinator.gate.core.GateCommand.TurnAway;
import io.quorumfence.coordinator.gate.core.GateCommand.WakeAt;
import io.quorumfence.coordinator.gate.core.GateEvent;
import io.quorumfence.coordinator.gate.core.GateObservation;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.gate.core.GateStep;
import io.quorumfence.coordinator.gate.core.StartGate;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentRequests;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the gate's core and carries out its commands. All methods but {@link #state} and {@link #isStopped} belong to
 * the event loop on which it was started, and none blocks. If a step throws, the gate stops and refuses every further
 * call, because its state may be wrong.
 */
public final class GateLoop {
    private static final Logger LOG = LoggerFactory.getLogger(GateLoop.class);
    private static final long NS_PER_MS = 1_000_000;

    private final Vertx vertx;
    private final AgentCalls calls;
    private final LongSupplier clockNs;
    private final Map<CellId, Map<HostId, AgentAddress>> addresses = new HashMap<>();
    private final Map<CellId, List<AgentWatch>> pollers = new HashMap<>();
    private final List<GateListener> listeners = new ArrayList<>();
    private final ArrayDeque<GateObservation> inbox = new ArrayDeque<>();
    private final Askers askers;
    private Set<CellId> fenceCells = Set.of();
    private final UnreadRefusals unread;
    private volatile GateState state;
    private boolean isStepping;
    private volatile boolean isStopped;
    private long timer = -1;

    public GateLoop(Vertx vertx, AgentCalls calls, LongSupplier clockNs, GateState initial) {
        this.vertx = vertx;
        this.calls = calls;
        this.clockNs = clockNs;
        state = initial;
        askers = new Askers(vertx, this::request);
        listeners.add(askers);
        unread = new UnreadRefusals(initial.policy().requestsMax());
    }

    /** Starts to poll the agents. Call once. */
    public void start(Map<CellId, List<AgentAddress>> cells, long restMs, long busyMs) {
        cells.forEach((cell, agents) -> {
            Map<HostId, AgentAddress> known = new HashMap<>();
            List<AgentWatch> polling = new ArrayList<>();
            agents.forEach(agent -> {
                known.put(agent.host(), agent);
                polling.add(new AgentWatch(vertx, calls.statuses(agent), agent.host(), restMs, busyMs, report -> {
                    listeners.forEach(listener -> listener.polled(cell, agent.host(), report));
                    take(new GateObservation.StatusSeen(cell, agent.host(), report));
                }));
            });
            addresses.put(cell, known);
            pollers.put(cell, polling);
        });
        pollers.values().forEach(polling -> polling.forEach(AgentWatch::start));
    }

    public void stop() {
        isStopped = true;
        vertx.cancelTimer(timer);
        pollers.values().forEach(polling -> polling.forEach(AgentWatch::close));
    }

    public void listen(GateListener listener) {
        listeners.add(listener);
    }

    public void ignore(GateListener listener) {
        listeners.remove(listener);
    }

    public GateState state() {
        return state;
    }

    public long nowNs() {
        return clockNs.getAsLong();
    }

    /** Whether a fault in the core has stopped the gate. */
    public boolean isStopped() {
        return isStopped;
    }

    public Optional<StartRequest> request(String id) {
        return state.request(id);
    }

    public Optional<AgentAddress> address(CellId cell, HostId host) {
        return Optional.ofNullable(addresses.getOrDefault(cell, Map.of()).get(host));
    }

    /**
     * Asks. The request is answered once it has a verdict other than PENDING, or the wait is over and the first
     * questions to the agents are answered. Fails with {@link TurnedAway} only.
     */
    public Future<StartRequest> ask(String id, StartQuestion question, long waitMs) {
        return askAll(List.of(id), List.of(question), waitMs).get(0);
    }

    /** Notes what a caller of the API has read, so that a refusal it has not read answers its next call. */
    public void delivered(StartRequest request) {
        unread.delivered(request);
    }

    /** Asks for many at once; every future is answered as that of {@link #ask}. */
    public List<Future<StartRequest>> askAll(List<String> ids, List<StartQuestion> questions, long waitMs) {
        if (isStopped) {
            return ids.stream()
                    .map(id -> Future.<StartRequest>failedFuture(gateStopped()))
                    .toList();
        }
        List<Future<StartRequest>> answers = new ArrayList<>();
        List<GateObservation.StartAsked> asked = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            Optional<StartRequest> known = request(ids.get(i));
            if (known.isPresent() && unread.isOwed(known.get(), questions.get(i), nowNs())) {
                answers.add(Future.succeededFuture(known.get()));
                continue;
            }
            Askers.Asker asker = askers.open(waitMs);
            answers.add(asker.future());
            asked.add(new GateObservation.StartAsked(asker.number(), ids.get(i), questions.get(i)));
        }
        take(new GateObservation.BatchAsked(asked));
        return answers;
    }

    /** Takes a request back. Fails with {@link TurnedAway} only. */
    public Future<StartRequest> cancel(String id) {
        return asking(0, asker -> take(new GateObservation.CancelAsked(asker, id)));
    }

    /** Waits for a request's verdict without asking anew. */
    public Future<StartRequest> follow(String id, long waitMs) {
        return asking(waitMs, asker -> askers.attach(asker, id));
    }

    /** Has a permit ended by its destination's agent. */
    public Future<PermitAnswer> endPermit(CellId cell, HostId destination, long permit, String reason, boolean idle) {
        return address(cell, destination)
                .map(agent -> calls.end(agent, permit, reason, idle))
                .orElseGet(GateLoop::notConfigured);
    }

    /** Passes an operator's order to those of these agents that are configured here; the gate decides nothing of it. */
    public <Q extends Record, A extends Record> Future<List<AgentReply<A>>> order(
            CellId cell, List<HostId> agents, AgentEndpoint<Q, A> endpoint, Q body) {
        return all(agents.stream()
                .flatMap(host -> address(cell, host).stream())
                .map(agent -> calls.order(agent, endpoint, body)));
    }

    /** Reads the same page of every agent of a cell; one that does not answer says so in its place. */
    public Future<List<AgentReply<JsonObject>>> pages(CellId cell, String path) {
        return all(addresses.getOrDefault(cell, Map.of()).values().stream()
                .sorted(Comparator.comparing(AgentAddress::host))
                .map(agent -> calls.page(agent, path)));
    }

    private static <T> Future<List<T>> all(Stream<Future<T>> answers) {
        return Future.all(answers.toList()).map(all -> all.list());
    }

    private Future<StartRequest> asking(long waitMs, LongConsumer begin) {
        if (isStopped) {
            return Future.failedFuture(gateStopped());
        }
        Askers.Asker asker = askers.open(waitMs);
        begin.accept(asker.number());
        return asker.future();
    }

    static TurnedAway gateStopped() {
        return new TurnedAway(
                ApiRefusal.GATE_STOPPED.code(), "the gate has stopped after a fault; its log has the details", true);
    }

    private void take(GateObservation seen) {
        inbox.add(seen);
        if (isStepping) {
            return;
        }
        isStepping = true;
        try {
            while (!inbox.isEmpty() && !isStopped) {
                step(inbox.remove());
            }
        } finally {
            isStepping = false;
        }
    }

    private void step(GateObservation seen) {
        GateStep step;
        try {
            step = StartGate.step(state, seen, clockNs.getAsLong());
        } catch (RuntimeException e) {
            LOG.error("the gate stops: a step failed on {}", seen, e);
            stop();
            askers.failAll(gateStopped());
            return;
        }
        state = step.next();
        for (GateEvent event : step.events()) {
            List.copyOf(listeners).forEach(listener -> listener.decided(event));
            if (event instanceof GateEvent.RequestOpened) {
                hurryPolls(event.request().cell());
            }
        }
        step.commands().forEach(this::carryOut);
    }

    /** A new request is judged only on statuses that were asked for after it. */
    private void hurryPolls(@Nullable CellId cell) {
        if (cell != null) {
            pollers.getOrDefault(cell, List.of()).forEach(AgentWatch::hurry);
        }
    }

    private void carryOut(GateCommand command) {
        if (command instanceof SetPace pace) {
            setPace(pace.cell());
        } else if (command instanceof WakeAt wake) {
            wakeAt(wake.atNs());
        } else if (command instanceof Attach attach) {
            askers.attach(attach.asker(), attach.id());
        } else if (command instanceof TurnAway away) {
            askers.turnAway(away.asker(), new TurnedAway(away.code(), away.text(), away.retryable()));
        } else if (command instanceof AskHost ask) {
            askHost(ask);
        } else if (command instanceof AskPermit ask) {
            askPermit(ask);
        } else if (command instanceof EndPermit end) {
            endPermit(end);
        } else if (command instanceof NameSiblings naming) {
            nameSiblings(naming);
        }
    }

    /** These cells have open fence requests, and are polled at the busy pace too. */
    void pollForFenceRequests(Set<CellId> cells) {
        fenceCells = cells;
        pollers.keySet().forEach(this::setPace);
    }

    public AgentCalls calls() {
        return calls;
    }

    private void setPace(CellId cell) {
        boolean busy =
                fenceCells.contains(cell) || state.cell(cell).orElseThrow().isBusy();
        pollers.getOrDefault(cell, List.of()).forEach(poller -> poller.pace(busy));
    }

    private void wakeAt(long atNs) {
        vertx.cancelTimer(timer);
        long inMs = Math.max(1, (atNs - clockNs.getAsLong() + NS_PER_MS - 1) / NS_PER_MS);
        timer = vertx.setTimer(inMs, fired -> take(new GateObservation.TimePassed()));
    }

    private void askHost(AskHost ask) {
        address(ask.cell(), ask.host())
                .map(agent -> calls.absence(agent, ask.id(), ask.vm()))
                .orElseGet(() -> Future.succeededFuture(new HostAnswer.NoAnswer("its agent is not configured here")))
                .onSuccess(answer -> take(new GateObservation.HostAnswered(ask.id(), ask.call(), answer)));
    }

    private void askPermit(AskPermit ask) {
        address(ask.cell(), ask.agent())
                .map(agent -> calls.permit(agent, ask.id(), ask.question(), ask.basis(), ask.ttlMs()))
                .orElseGet(GateLoop::notConfigured)
                .onSuccess(answer -> take(new GateObservation.PermitAnswered(ask.id(), ask.call(), answer)));
    }

    private void endPermit(EndPermit end) {
        endPermit(end.cell(), end.agent(), end.permit(), end.reason(), false)
                .onSuccess(answer -> take(new GateObservation.EndAnswered(end.id(), end.call(), answer)));
    }

    private void nameSiblings(NameSiblings naming) {
        HostId suspect = naming.suspect();
        var body = new AgentRequests.Siblings(suspect, naming.siblings());
        addresses.getOrDefault(naming.cell(), Map.of()).values().stream()
                .filter(agent -> !agent.host().equals(suspect))
                .forEach(agent -> calls.order(agent, AgentRequests.SIBLINGS.about(suspect), body)
                        .onSuccess(reply -> {
                            if (!reply.isDone()) {
                                LOG.debug(
                                        "host {} did not get the caller's siblings for {}: {}",
                                        agent.host(),
                                        suspect,
                                        reply.trouble());
                            }
                        }));
    }

    private static Future<PermitAnswer> notConfigured() {
        return Future.succeededFuture(new PermitAnswer.NoAnswer("its agent is not configured here", false));
    }
}
