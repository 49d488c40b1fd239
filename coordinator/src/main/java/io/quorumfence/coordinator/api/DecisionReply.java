package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellState;
import io.quorumfence.coordinator.core.Reason;
import io.quorumfence.coordinator.core.RecoveryRaces;
import io.quorumfence.coordinator.core.Stage.Closed;
import io.quorumfence.coordinator.core.StartQuestion;
import io.quorumfence.coordinator.core.StartQueue;
import io.quorumfence.coordinator.core.StartRequest;
import io.quorumfence.coordinator.core.Verdict;
import io.quorumfence.coordinator.core.Verdict.Allow;
import io.quorumfence.coordinator.core.Verdict.Pending;
import io.quorumfence.coordinator.core.Verdict.Refuse;
import io.quorumfence.coordinator.core.VmRefs;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.coordinator.render.VerdictViews;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Problem;
import io.quorumfence.coordinator.view.StartAnswer;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.VmNames;
import java.util.Optional;

/**
 * A request's answer as HTTP has it: 201 or 200 with the permit, 409 with the reason, 202 with what is awaited. A
 * caller that looks at the status alone never takes anything but an ALLOW for one.
 */
final class DecisionReply {
    private static final long NS_PER_MS = 1_000_000;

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
}
