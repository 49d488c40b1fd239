package io.quorumfence.agent.effect.peer;

import io.quorumfence.agent.api.MalformedJson;
import io.quorumfence.agent.api.PeerJson;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.PeerObservation;
import io.vertx.core.json.JsonObject;
import java.util.function.Supplier;

/**
 * One of the questions between agents, as it goes over the wire and comes back. Pure; any thread.
 *
 * @param kind the word for it in messages; also tells the kinds apart
 * @param body made only when it is sent, because it may hold the whole cell record
 */
record Question(
        PeerCommand command,
        HostId peer,
        long work,
        String kind,
        String path,
        Supplier<JsonObject> body,
        AnswerReader answer) {
    /** Reads an answer of the known version. */
    interface AnswerReader {
        PeerObservation read(JsonObject json) throws MalformedJson;
    }

    static Question of(PeerCommand.AskShell ask) {
        var asked =
                new PeerJson.ShellQuestion(ask.claim(), ask.recordVersion(), ask.attempt(), ask.echo(), ask.waitNs());
        AnswerReader answer = json -> new PeerObservation.ShellAnswered(
                ask.peer(), ask.work(), ask.attempt(), PeerJson.shellAnswer(asked, json));
        return new Question(
                ask, ask.peer(), ask.work(), "shell", PeerJson.SHELL_PATH, () -> PeerJson.encode(asked), answer);
    }

    static Question of(PeerCommand.AskStorage ask) {
        StorageId asked = ask.storage();
        AnswerReader answer =
                json -> new PeerObservation.StorageSaid(ask.peer(), ask.work(), asked, PeerJson.usable(asked, json));
        return new Question(
                ask, ask.peer(), ask.work(), "storage", PeerJson.STORAGE_PATH, () -> PeerJson.encode(asked), answer);
    }

    static Question of(PeerCommand.AskOpinion ask) {
        var asked = new PeerJson.OpinionQuestion(ask.suspect(), ask.life());
        AnswerReader answer = json -> new PeerObservation.OpinionGiven(
                ask.peer(), ask.work(), PeerJson.opinion(asked, json), PeerJson.distrustsDevice(json));
        String path = PeerJson.OPINION_PATH + "?" + PeerJson.WITH_DEVICE;
        return new Question(ask, ask.peer(), ask.work(), "opinion", path, () -> PeerJson.encode(asked), answer);
    }

    static Question of(PeerCommand.AskPromise ask) {
        var asked = new PeerJson.PromiseQuestion(ask.claim(), ask.recordVersion(), ask.record());
        AnswerReader answer =
                json -> new PeerObservation.PromiseGiven(ask.peer(), ask.work(), PeerJson.promiseAnswer(asked, json));
        return new Question(
                ask, ask.peer(), ask.work(), "promise", PeerJson.PROMISE_PATH, () -> PeerJson.encode(asked), answer);
    }

    /** How a call reads that got no answer of use. */
    PeerObservation failed(String detail) {
        return command instanceof PeerCommand.AskShell shell
                ? new PeerObservation.ShellCallFailed(peer, work, shell.attempt(), detail)
                : new PeerObservation.PeerCallFailed(peer, work, detail);
    }
}
