package io.quorumfence.coordinator.cell;

import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentRequests.Grant;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Joins the permits that one agent is asked for at the same moment into one call, so that they take one change of the
 * cell record. An agent that does not know that call is asked for each alone. Belongs to one event loop.
 */
final class GrantBatches {
    private final Vertx vertx;
    private final BiFunction<AgentAddress, Grant, Future<PermitAnswer>> one;
    private final BiFunction<AgentAddress, List<Grant>, Future<List<PermitAnswer>>> many;
    private final Map<AgentAddress, List<Asked>> gathered = new LinkedHashMap<>();

    private record Asked(Grant body, Promise<PermitAnswer> answer) {}

    GrantBatches(
            Vertx vertx,
            BiFunction<AgentAddress, Grant, Future<PermitAnswer>> one,
            BiFunction<AgentAddress, List<Grant>, Future<List<PermitAnswer>>> many) {
        this.vertx = vertx;
        this.one = one;
        this.many = many;
    }

    Future<PermitAnswer> ask(AgentAddress agent, Grant body) {
        Asked asked = new Asked(body, Promise.promise());
        if (gathered.isEmpty()) {
            vertx.getOrCreateContext().runOnContext(now -> send());
        }
        gathered.computeIfAbsent(agent, key -> new ArrayList<>()).add(asked);
        return asked.answer().future();
    }

    private void send() {
        Map<AgentAddress, List<Asked>> all = new LinkedHashMap<>(gathered);
        gathered.clear();
        all.forEach((agent, asked) -> {
            for (int from = 0; from < asked.size(); from += AgentRequests.BATCH_MAX) {
                send(agent, asked.subList(from, Math.min(asked.size(), from + AgentRequests.BATCH_MAX)));
            }
        });
    }

    private void send(AgentAddress agent, List<Asked> asked) {
        if (asked.size() == 1) {
            alone(agent, asked.get(0));
            return;
        }
        many.apply(agent, asked.stream().map(Asked::body).toList()).onSuccess(answers -> {
            for (int i = 0; i < asked.size(); i++) {
                if (answers.get(i) instanceof PermitAnswer.NotKnown) {
                    alone(agent, asked.get(i));
                } else {
                    asked.get(i).answer().complete(answers.get(i));
                }
            }
        });
    }

    private void alone(AgentAddress agent, Asked asked) {
        one.apply(agent, asked.body()).onSuccess(asked.answer()::complete);
    }
}
