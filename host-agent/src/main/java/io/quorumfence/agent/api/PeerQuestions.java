package io.quorumfence.agent.api;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.Function;

/** The peers' calls: what they mean, and how the core's replies read. Pure; any thread. */
final class PeerQuestions {
    private PeerQuestions() {}

    /** What to ask the core, and how to answer the peer. */
    record Exchange(Waiting.Question question, Waiting.Rendering rendering) {}

    interface BodyReader {
        Exchange read(HostId asker, JsonObject body) throws MalformedJson;
    }

    /** @param withDevice whether the asker can read the field about the fence device */
    static Exchange opinion(HostId asker, JsonObject body, boolean withDevice) throws MalformedJson {
        var asked = PeerJson.opinionQuestion(body);
        return new Exchange(
                id -> new RequestObservation.OpinionAsked(id, asker, asked.suspect(), asked.life()),
                answer(
                        ReplyCommand.ReplyOpinion.class,
                        reply -> PeerJson.encode(asked, reply.opinion(), withDevice && reply.distrustsDevice())));
    }

    static Exchange promise(HostId asker, JsonObject body) throws MalformedJson {
        var asked = PeerJson.promiseQuestion(body);
        return new Exchange(
                id -> new RequestObservation.PromiseAsked(
                        id, asker, asked.claim(), asked.recordVersion(), asked.record()),
                answer(ReplyCommand.ReplyPromise.class, reply -> PeerJson.encode(asked, reply.answer())));
    }

    static Exchange shell(HostId asker, JsonObject body) throws MalformedJson {
        var asked = PeerJson.shellQuestion(body);
        return new Exchange(
                id -> new RequestObservation.ShellAsked(
                        id, asker, asked.attempt(), asked.claim(), asked.recordVersion(), asked.echo(), asked.waitNs()),
                answer(ReplyCommand.ReplyShell.class, reply -> PeerJson.encode(asked, reply.answer())));
    }

    static Exchange storage(HostId asker, JsonObject body) throws MalformedJson {
        var asked = PeerJson.storageQuestion(body);
        return new Exchange(
                id -> new RequestObservation.StorageAsked(id, asker, asked),
                answer(ReplyCommand.ReplyStorage.class, reply -> PeerJson.encode(asked, reply.usable())));
    }

    private static <R> Waiting.Rendering answer(Class<R> type, Function<R, JsonObject> body) {
        return reply ->
                type.isInstance(reply) ? Optional.of(Answer.ok(body.apply(type.cast(reply)))) : Optional.empty();
    }
}
