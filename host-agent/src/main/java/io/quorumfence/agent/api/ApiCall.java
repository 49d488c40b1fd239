package io.quorumfence.agent.api;

import io.quorumfence.agent.peer.Caller;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * A POST route that a feature answers itself, because the fencing core has no part in the answer. Examples are the
 * calls of recovery, and a peer's question whether this host can use a VM's disks.
 *
 * @param executor reads the request, runs the handler and writes the answer, off the event loop
 */
public record ApiCall<T extends Record>(
        AgentEndpoint<T, ?> endpoint, Executor executor, Function<T, CompletableFuture<Record>> handler) {
    Caller.Right right() {
        return endpoint.membersOnly() ? Caller.Right.PEER : Caller.Right.GATE;
    }

    void serve(RoutingContext request) {
        CompletableFuture<Buffer> answer = CompletableFuture.completedFuture(
                        request.body().buffer().getBytes())
                .thenComposeAsync(this::answer, executor)
                .thenApplyAsync(message -> Json.encodeToBuffer(Messages.toMap(message)), executor);
        Future.fromCompletionStage(answer, request.vertx().getOrCreateContext())
                .onSuccess(body -> request.response()
                        .putHeader("Content-Type", Answer.JSON)
                        .end(body))
                .onFailure(failure -> {
                    if (failure.getCause() instanceof InvalidMessage invalid) {
                        HttpAnswers.send(
                                request,
                                Problem.badRequest(String.valueOf(invalid.getMessage()))
                                        .answer());
                    } else if (failure.getCause() instanceof IOException cause) {
                        // The handler has said why it failed, and the caller shows that in the status.
                        HttpAnswers.send(
                                request, Problem.internal(Causes.of(cause)).answer());
                    } else {
                        request.fail(failure);
                    }
                });
    }

    private CompletableFuture<Record> answer(byte[] body) {
        try {
            return handler.apply(Messages.readRequest(Messages.parse(body), endpoint.request()));
        } catch (InvalidMessage e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
