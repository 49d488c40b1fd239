package io.quorumfence.coordinator.gate;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.gate.core.FenceAnswer;
import io.quorumfence.coordinator.gate.core.FenceQuestion;
import io.quorumfence.coordinator.gate.core.FenceRequest;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Keeps the fence requests and their waiting callers, and judges the open ones after each poll. On the gate's loop. */
public final class FenceLoop implements GateListener {
    /** How long a caller without a wait is held for the first statuses. */
    private static final long FIRST_ANSWER_MS = 5_000;

    private final Vertx vertx;
    private final GateLoop gate;
    private final Consumer<FenceRequest> verdicts;
    private final Map<String, Round> rounds = new LinkedHashMap<>();
    private final Set<Round> open = new LinkedHashSet<>();

    private static final class Round {
        private final Promise<Void> judged = Promise.promise();
        private final Promise<Void> closed = Promise.promise();
        private FenceRequest request;
        private boolean askingHost;
        private boolean verdictRead;

        private Round(FenceRequest request) {
            this.request = request;
        }
    }

    /** Tells {@code verdicts} of each change of a verdict. */
    public FenceLoop(Vertx vertx, GateLoop gate, Consumer<FenceRequest> verdicts) {
        this.vertx = vertx;
        this.gate = gate;
        this.verdicts = verdicts;
    }

    /** Asks, or asks again under the same id. Fails with {@link TurnedAway} only. */
    public Future<FenceRequest> ask(String id, FenceQuestion question, long waitMs) {
        if (gate.isStopped()) {
            return Future.failedFuture(GateLoop.gateStopped());
        }
        Round known = rounds.get(id);
        if (known != null && !known.request.question().equals(question)) {
            return Future.failedFuture(new TurnedAway(
                    ApiRefusal.REQUEST_ID_CONFLICT.code(),
                    "request id " + id + " was used for another host, VM or cell",
                    false));
        }
        if (known != null && stands(known)) {
            return await(known, waitMs);
        }
        if (open.size() >= gate.state().policy().requestsMax()) {
            return Future.failedFuture(
                    new TurnedAway(ApiRefusal.TOO_MANY_REQUESTS.code(), "too many requests are pending", true));
        }
        int number = known == null ? 1 : known.request.progress().round() + 1;
        return await(begin(FenceRequest.open(id, question, number, gate.state(), gate.nowNs())), waitMs);
    }

    /** The answer as it stands. An ALLOW is checked again, because its host may have returned. */
    public Future<FenceRequest> look(String id, long waitMs) {
        Round known = rounds.get(id);
        if (known == null) {
            return Future.failedFuture(
                    new TurnedAway(ApiRefusal.UNKNOWN_REQUEST.code(), "no fence request has this id", false));
        }
        return known.request.shown() instanceof FenceAnswer.Gone
                ? ask(id, known.request.question(), waitMs)
                : await(known, waitMs);
    }

    private boolean stands(Round round) {
        FenceRequest request = round.request;
        long ageNs = gate.nowNs() - request.judgedNs();
        if (request.shown() instanceof FenceAnswer.Gone gone) {
            return gone.claim() == null
                    ? !round.verdictRead && ageNs <= gate.state().policy().absenceNs()
                    : request.stillHolds(gate.state(), gate.nowNs());
        }
        return request.isOpen() || (!round.verdictRead && ageNs <= GatePolicy.UNREAD_REFUSAL_NS);
    }

    private Round begin(FenceRequest request) {
        Round round = new Round(request);
        rounds.remove(request.progress().id());
        rounds.put(request.progress().id(), round);
        if (rounds.size() > gate.state().policy().requestsMax()) {
            rounds.values().stream()
                    .filter(old -> !open.contains(old))
                    .findFirst()
                    .ifPresent(old -> rounds.remove(old.request.progress().id()));
        }
        open.add(round);
        update(round, request);
        setPace();
        return round;
    }

    private Future<FenceRequest> await(Round round, long waitMs) {
        Promise<Void> due = Promise.promise();
        long timer = vertx.setTimer(waitMs == 0 ? FIRST_ANSWER_MS : waitMs, fired -> due.tryComplete());
        (waitMs == 0 ? round.judged : round.closed).future().onSuccess(now -> due.tryComplete());
        return due.future().map(now -> {
            vertx.cancelTimer(timer);
            round.verdictRead = !round.request.isOpen();
            return round.request;
        });
    }

    @Override
    public void polled(CellId cell, HostId host, AgentReport report) {
        if (!open.isEmpty()) {
            // Listeners hear of a poll before the gate's state holds it.
            vertx.runOnContext(later -> judgeOpen());
        }
    }

    private void judgeOpen() {
        for (Round round : List.copyOf(open)) {
            if (!round.askingHost) {
                update(round, round.request.judged(gate.state(), gate.nowNs()));
            }
        }
        setPace();
    }

    private void update(Round round, FenceRequest next) {
        if (!next.isOpen() || !next.code().equals(round.request.code())) {
            verdicts.accept(next);
        }
        round.request = next;
        if (next.answer() != null) {
            round.judged.tryComplete();
        }
        if (!next.isOpen()) {
            open.remove(round);
            round.closed.complete();
        } else if (next.needsHost()) {
            askHost(round);
        }
    }

    private void askHost(Round round) {
        StartRequest progress = round.request.progress();
        AgentAddress agent =
                gate.address(cellOf(round), round.request.question().host()).orElseThrow();
        round.askingHost = true;
        gate.calls().absence(agent, progress.id(), progress.question().vm()).onSuccess(said -> {
            round.askingHost = false;
            round.request = round.request.hostSaid(said, gate.nowNs());
        });
    }

    private void setPace() {
        gate.pollForFenceRequests(open.stream().map(FenceLoop::cellOf).collect(Collectors.toSet()));
    }

    private static CellId cellOf(Round round) {
        return Objects.requireNonNull(round.request.progress().cell());
    }
}
