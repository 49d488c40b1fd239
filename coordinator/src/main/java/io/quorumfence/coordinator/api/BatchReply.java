package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.StartQuestion;
import io.quorumfence.coordinator.core.StartRequest;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.shell.TurnedAway;
import io.quorumfence.coordinator.view.BatchAnswer;
import io.quorumfence.coordinator.view.Outcome;
import io.quorumfence.coordinator.view.StartAnswer;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The answers of many requests in one: 207, so that a caller who looks at the status alone takes it for no ALLOW; each
 * with the status it would have had alone. Belongs to the gate's loop.
 */
final class BatchReply {
    private static final int MULTI_STATUS = 207;

    private final GateLoop gate;
    private final DecisionReply decisions;

    BatchReply(GateLoop gate, DecisionReply decisions) {
        this.gate = gate;
        this.decisions = decisions;
    }

    /**
     * Asks, and answers when every request has its verdict or the wait is over.
     *
     * @param answer makes the body of the counts and the results
     */
    void ask(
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
            reply = decisions.toAsk(answer.result());
        } else if (answer.cause() instanceof TurnedAway away) {
            reply = GateApi.turnedAway(away);
        } else {
            reply = Reply.ofStatus(500);
        }
        return new BatchAnswer.Result(id, reply.status(), (Outcome) reply.body());
    }
}
