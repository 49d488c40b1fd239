package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.TurnedAway;
import io.quorumfence.coordinator.gate.VerdictViews;
import io.quorumfence.coordinator.gate.core.RecoveryRaces;
import io.quorumfence.coordinator.gate.core.Stage.Closed;
import io.quorumfence.coordinator.gate.core.StartQueue;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.gate.core.Verdict.Allow;
import io.quorumfence.coordinator.gate.core.Verdict.Pending;
import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.Outcome;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Words the verdict on a start request as HTTP: 201 or 200 with the permit, 409 with the reason, 202 with what is
 * awaited. A caller that reads only the status therefore mistakes no other verdict for an ALLOW.
 */
final class DecisionReply {
    private static final long NS_PER_MS = 1_000_000;
    private static final int MULTI_STATUS = 207;

    private final GateLoop gate;
    private final VmNames names;

    DecisionReply(GateLoop gate, VmNames names) {
        this.gate = gate;
        this.names = names;
    }

    /** To the one who asked. */
    Reply toAsk(StartRequest request) {
        return reply(request, 201).with("Location", path(request));
    }

    /** To the one who looks. */
    Reply toLook(StartRequest request) {
        return reply(request, 200);
    }

    /** To the one who took the request back. */
    Reply toCancel(StartRequest request) {
        return Reply.json(200, answer(request, request.shown(), false));
    }

    static String path(StartRequest request) {
        return "/v1/start-requests/" + request.id();
    }

    private Reply reply(StartRequest request, int whenAllowed) {
        gate.delivered(request);
        Verdict verdict = verdictNow(request);
        if (verdict instanceof Allow) {
            return Reply.json(whenAllowed, answer(request, verdict, false));
        }
        return verdict instanceof Pending
                ? Reply.json(202, answer(request, verdict, false)).with("Retry-After", "1")
                : Reply.json(409, answer(request, verdict, true));
    }

    /** An ALLOW stands as long as its permit: whoever comes back with an old id shall not take it for a new one. */
    private Verdict verdictNow(StartRequest request) {
        Verdict verdict = request.shown();
        boolean hasEnded = verdict instanceof Allow allow
                && Records.newest(gate, request.cell())
                        .filter(record -> record.hasEnded(allow.permit()))
                        .isPresent();
        return hasEnded
                ? new Refuse(
                        Reason.PERMIT_ENDED,
                        "it was allowed, and permit "
                                + ((Allow) verdict).permit().id() + " has ended since, used or not",
                        verdict.evidence())
                : verdict;
    }

    private StartAnswer answer(StartRequest request, Verdict verdict, boolean isProblem) {
        StartQuestion question = request.question();
        Pending pending = verdict instanceof Pending waiting ? waiting : null;
        Reason refused = verdict instanceof Refuse no ? no.reason() : null;
        int place = pending == null ? 0 : StartQueue.placeOf(gate.state(), request);
        String title = refused == null ? "The request was cancelled." : refused.title();
        return new StartAnswer(
                request.id(),
                verdict.word(),
                verdict.code(),
                request.round(),
                VerdictViews.question(question),
                names.of(question.vm()).orElse(null),
                VerdictViews.evidence(verdict.evidence()),
                before(request),
                request.stage() instanceof Closed closed ? closed.tookNs() / NS_PER_MS : null,
                pending != null
                        ? null
                        : verdict.text() + (refused == null ? "" : "; VM " + question.vm() + " is " + Verdict.KEPT),
                verdict instanceof Allow allow ? grant(request, allow) : null,
                pending == null ? null : pending.text(),
                pending == null ? null : Records.deadlineInMs(gate, request.cell(), pending),
                place == 0 ? null : place,
                refused == null
                        ? null
                        : RecoveryRaces.isLost(request.id(), refused.code())
                                ? RecoveryRaces.NEXT_STEP
                                : refused.nextStep(
                                        question.lastHost(), question.destination(), VmRefs.of(names, question.vm())),
                isProblem ? Problem.typeOf(verdict.code()) : null,
                isProblem ? title : null,
                isProblem ? 409 : null,
                isProblem ? verdict.code() : null,
                isProblem ? refused != null : null);
    }

    private static StartAnswer.Before before(StartRequest request) {
        CellState.Sighting was = request.notes().before();
        HostId lastHost = request.question().lastHost();
        return new StartAnswer.Before(
                request.question().vm().toString(),
                lastHost.value(),
                was != null && was.host().equals(lastHost) ? was.state() : "unknown",
                was == null ? null : was.host().value());
    }

    private StartAnswer.Grant grant(StartRequest request, Allow allow) {
        PermitView permit = allow.permit();
        return new StartAnswer.Grant(
                permit.id(),
                permit.vm().toString(),
                permit.destination().value(),
                stageNow(request, permit),
                expiresInMs(request, allow),
                Optional.ofNullable(request.cell())
                        .flatMap(cell -> gate.address(cell, permit.destination()))
                        .map(agent -> agent.url() + "/v1/permits/" + permit.id() + "/redeem")
                        .orElse(null));
    }

    /** The stage in the newest record that the coordinator has seen; a hint, the record itself decides. */
    private String stageNow(StartRequest request, PermitView permit) {
        return Records.newest(gate, request.cell())
                .flatMap(record -> record.permitOf(request.id(), permit.vm()))
                .orElse(permit)
                .stage()
                .name();
    }

    private long expiresInMs(StartRequest request, Allow allow) {
        long closedNs = request.askedNs() + (request.stage() instanceof Closed closed ? closed.tookNs() : 0);
        return Math.max(0, allow.ttlMs() - (gate.nowNs() - closedNs) / NS_PER_MS);
    }

    /**
     * Asks for many starts, and answers when each has its verdict or the wait is over. The status is 207, so that a
     * caller who looks at it alone takes it for no ALLOW. Each result has the status that it would have had alone.
     *
     * @param answer makes the body of the counts and the results
     */
    void askAll(
            RoutingContext request,
            List<String> ids,
            List<StartQuestion> questions,
            long waitMs,
            BiFunction<Map<String, Integer>, List<BatchAnswer.Result>, BatchAnswer> answer) {
        List<Future<StartRequest>> answers = gate.askAll(ids, questions, waitMs);
        Future.join(answers).onComplete(all -> {
            List<BatchAnswer.Result> results = new ArrayList<>();
            Map<String, Integer> counts = new TreeMap<>();
            for (int i = 0; i < ids.size(); i++) {
                BatchAnswer.Result result = one(ids.get(i), answers.get(i));
                counts.merge(
                        result.answer() instanceof StartAnswer judged ? judged.verdict() : "NOT-ASKED",
                        1,
                        Integer::sum);
                results.add(result);
            }
            Reply.json(MULTI_STATUS, answer.apply(counts, results)).send(request);
        });
    }

    private BatchAnswer.Result one(String id, Future<StartRequest> answer) {
        Reply reply;
        if (answer.succeeded()) {
            reply = toAsk(answer.result());
        } else if (answer.cause() instanceof TurnedAway away) {
            reply = GateApi.turnedAway(away);
        } else {
            reply = Reply.ofStatus(500);
        }
        return new BatchAnswer.Result(id, reply.status(), (Outcome) reply.body());
    }
}
