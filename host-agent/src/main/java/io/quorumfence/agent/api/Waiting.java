package io.quorumfence.agent.api;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.peer.MalformedJson;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.wire.api.AgentResponses;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests that wait for the core, each answered once: by the core or, at its deadline, by "no answer in time".
 * Belongs to one event loop.
 */
final class Waiting {
    static final int WAITING_MAX = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Waiting.class);

    /** Puts a request into the core's words. */
    @FunctionalInterface
    interface Question {
        RequestObservation as(ReplyId reply) throws MalformedJson;
    }

    /** Puts the core's reply into the caller's words; empty when the reply does not belong to the question. */
    @FunctionalInterface
    interface Rendering {
        Optional<Answer> of(ReplyCommand reply);
    }

    private final Context context;
    private final Consumer<Observation> inbox;
    private final ReplyRouter replies;
    private int unanswered;

    Waiting(Context context, Consumer<Observation> inbox, ReplyRouter replies) {
        this.context = context;
        this.replies = replies;
        this.inbox = inbox;
    }

    void ask(RoutingContext request, Duration deadline, Question question, Rendering rendering) {
        ask(request, deadline, question, rendering, answer -> {});
    }

    /** @param beside is told the answer, too */
    void ask(
            RoutingContext request,
            Duration deadline,
            Question question,
            Rendering rendering,
            Consumer<Answer> beside) {
        ask(request.normalizedPath(), deadline, question, rendering, answer -> {
            beside.accept(answer);
            HttpAnswers.send(request, answer);
        });
    }

    /** Puts many questions at once; the answer to each is given in their order, with its status, when all are there. */
    void askAll(
            RoutingContext request,
            Duration deadline,
            List<Question> questions,
            Rendering rendering,
            BiConsumer<Integer, Answer> beside) {
        AgentResponses.Result[] results = new AgentResponses.Result[questions.size()];
        int[] open = {questions.size()};
        if (questions.size() > 1) {
            inbox.accept(new LocalObservation.GrantsAnnounced(questions.size()));
        }
        for (int i = 0; i < questions.size(); i++) {
            int place = i;
            ask(request.normalizedPath(), deadline, questions.get(i), rendering, answer -> {
                beside.accept(place, answer);
                results[place] =
                        new AgentResponses.Result(answer.status(), answer.body().getMap());
                if (--open[0] == 0) {
                    HttpAnswers.send(request, Answer.of(200, new AgentResponses.Batch(List.of(results))));
                }
            });
        }
    }

    private void ask(
            String path, Duration deadline, Question question, Rendering rendering, Consumer<Answer> answered) {
        if (unanswered >= WAITING_MAX) {
            answered.accept(Problem.busy(unanswered).answer());
            return;
        }
        ReplyRouter.Ticket ticket = replies.open();
        RequestObservation observation;
        try {
            observation = question.as(ticket.id());
        } catch (MalformedJson e) {
            ticket.close();
            answered.accept(Problem.badRequest(String.valueOf(e.getMessage())).answer());
            return;
        } catch (RuntimeException e) {
            ticket.close();
            throw e;
        }
        unanswered++;
        Future.fromCompletionStage(ticket.reply(), context)
                .timeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                .onComplete(reply -> {
                    unanswered--;
                    ticket.close();
                    answered.accept(
                            reply.succeeded()
                                    ? answer(path, rendering, reply.result())
                                    : Problem.noAnswerInTime(deadline.toMillis())
                                            .answer());
                });
        inbox.accept(observation);
    }

    private static Answer answer(String path, Rendering rendering, ReplyCommand reply) {
        return rendering.of(reply).orElseGet(() -> {
            if (reply instanceof ReplyCommand.ReplyRefused refused) {
                return Problem.refused(refused.code(), refused.detail(), refused.retryable())
                        .answer();
            }
            LOG.error("the core answered {} with a {}", path, reply.getClass().getSimpleName());
            return Problem.internal().answer();
        });
    }
}
