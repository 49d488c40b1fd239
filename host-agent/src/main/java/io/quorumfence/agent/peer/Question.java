package io.quorumfence.agent.peer;

import static io.quorumfence.agent.peer.PeerJson.VERSION;

import io.quorumfence.model.HostId;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.PeerMessages;
import io.quorumfence.wire.api.PeerMessages.ClaimBody;
import io.quorumfence.wire.api.PeerMessages.IncarnationBody;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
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

    static Question of(PeerCommand.AskOpinion ask) {
        var asked = new PeerMessages.OpinionRequest(VERSION, ask.suspect(), IncarnationBody.of(ask.life()));
        String path = PeerJson.OPINION_PATH + "?" + PeerJson.WITH_DEVICE;
        return new Question(ask, ask.peer(), ask.work(), "opinion", path, () -> PeerJson.write(asked), json -> {
            var said = PeerJson.read(json, PeerMessages.OpinionResponse.class);
            requireEcho(
                    said.suspect().equals(asked.suspect()) && said.life().equals(asked.life()),
                    said.suspect() + " " + said.life().toModel());
            return new PeerObservation.OpinionGiven(
                    ask.peer(), ask.work(), said.opinion(), Boolean.TRUE.equals(said.distrustsDevice()));
        });
    }

    static Question of(PeerCommand.AskPromise ask) {
        return new Question(ask, ask.peer(), ask.work(), "promise", PeerJson.PROMISE_PATH, () -> request(ask), json -> {
            var said = PeerJson.read(json, PeerMessages.PromiseResponse.class);
            requireEcho(
                    said.token() == ask.claim().token().value() && said.recordVersion() == ask.recordVersion(),
                    "token " + said.token());
            Optional<ShownTerms> terms = Optional.empty();
            if (said.terms() != null) {
                if (said.shown() == null) {
                    throw new MalformedJson("field 'shown' is missing");
                }
                terms = Optional.of(new ShownTerms(said.shown(), said.terms().toModel()));
            }
            return new PeerObservation.PromiseGiven(
                    ask.peer(), ask.work(), new PromiseAnswer(said.answer(), said.ageNs(), terms, said.epoch()));
        });
    }

    /** With the record that shows the fence claim, for a peer that cannot read it. */
    private static JsonObject request(PeerCommand.AskPromise ask) {
        String image = ask.record()
                .map(record -> RecordImage.write(
                        record, ask.claim().claimerIncarnation().bootId()))
                .filter(text -> text.length() <= PeerMessages.RECORD_MAX)
                .orElse(null);
        return PeerJson.write(
                new PeerMessages.PromiseRequest(VERSION, ClaimBody.of(ask.claim()), ask.recordVersion(), image));
    }

    static Question of(PeerCommand.AskShell ask) {
        var asked = new PeerMessages.ShellRequest(
                VERSION, ClaimBody.of(ask.claim()), ask.recordVersion(), ask.attempt(), ask.echo(), ask.waitNs());
        return new Question(
                ask, ask.peer(), ask.work(), "shell", PeerJson.SHELL_PATH, () -> PeerJson.write(asked), json -> {
                    var said = PeerJson.read(json, PeerMessages.ShellResponse.class);
                    requireEcho(
                            said.token() == asked.claim().token()
                                    && said.attempt() == asked.attempt()
                                    && said.echo() == asked.echo(),
                            "attempt " + said.attempt() + " of token " + said.token());
                    var answer = new ShellAnswer(said.answer(), said.verdict(), said.detail(), said.ended());
                    return new PeerObservation.ShellAnswered(ask.peer(), ask.work(), ask.attempt(), answer);
                });
    }

    static Question of(PeerCommand.AskStorage ask) {
        Supplier<JsonObject> body = () -> PeerJson.write(new PeerMessages.StorageRequest(VERSION, ask.storage()));
        return new Question(ask, ask.peer(), ask.work(), "storage", PeerJson.STORAGE_PATH, body, json -> {
            var said = PeerJson.read(json, PeerMessages.StorageResponse.class);
            requireEcho(said.storage().equals(ask.storage()), "storage " + said.storage());
            return new PeerObservation.StorageSaid(ask.peer(), ask.work(), ask.storage(), said.usable());
        });
    }

    /** An answer repeats what was asked, so that it cannot be taken for the answer to another question. */
    private static void requireEcho(boolean same, String about) throws MalformedJson {
        if (!same) {
            throw new MalformedJson("it answers another question, about " + about);
        }
    }

    /** How a call reads that got no answer of use. */
    PeerObservation failed(String detail) {
        return command instanceof PeerCommand.AskShell shell
                ? new PeerObservation.ShellCallFailed(peer, work, shell.attempt(), detail)
                : new PeerObservation.PeerCallFailed(peer, work, detail);
    }
}
