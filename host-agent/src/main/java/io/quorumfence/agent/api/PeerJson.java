package io.quorumfence.agent.api;

import static io.quorumfence.agent.api.GateCalls.read;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.StorageId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.PeerMessages;
import io.quorumfence.wire.api.PeerMessages.ClaimBody;
import io.quorumfence.wire.api.PeerMessages.LifeBody;
import io.quorumfence.wire.api.PeerMessages.TermsBody;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The JSON of the calls between agents, used by both ends. An answer repeats what was asked, so that it cannot be taken
 * for the answer to another question. Pure; any thread.
 */
public final class PeerJson {
    /** Of the calls between agents; another one is refused, not guessed at. */
    public static final long VERSION = 1;

    public static final String OPINION_PATH = "/v1/peer/opinion";
    /** A query parameter of that path. */
    public static final String WITH_DEVICE = "device";

    public static final String PROMISE_PATH = "/v1/peer/promise";

    public static final String SHELL_PATH = "/v1/peer/shell";
    public static final String STORAGE_PATH = "/v1/peer/storage";

    private PeerJson() {}

    /** "Have you seen this life lately?" */
    public record OpinionQuestion(HostId suspect, Incarnation life) {}

    /** "Be bound by this claim." With the record that shows it, for who may be unable to read it. */
    public record PromiseQuestion(Claim claim, long recordVersion, Optional<CellRecord> record) {}

    /** "Send your shell in place of mine, to end so long after the echo," a number of the asked host's own. */
    public record ShellQuestion(Claim claim, long recordVersion, long attempt, long echo, long waitNs) {}

    /** The version the other side speaks. */
    public static long version(JsonObject json) throws MalformedJson {
        return read(JsonObject.of("v", json.getValue("v")), PeerMessages.Versioned.class)
                .v();
    }

    public static JsonObject encode(OpinionQuestion question) {
        return write(new PeerMessages.OpinionRequest(VERSION, question.suspect, LifeBody.of(question.life)));
    }

    public static OpinionQuestion opinionQuestion(JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.OpinionRequest.class);
        return new OpinionQuestion(body.suspect(), body.life().toModel());
    }

    public static JsonObject encode(OpinionQuestion question, Opinion opinion, boolean distrustsDevice) {
        return write(new PeerMessages.OpinionResponse(
                VERSION, question.suspect, LifeBody.of(question.life), opinion, distrustsDevice ? true : null));
    }

    /** Whether the answer says that its sender distrusts the suspect's fence device. */
    public static boolean distrustsDevice(JsonObject json) throws MalformedJson {
        return Boolean.TRUE.equals(
                read(json, PeerMessages.OpinionResponse.class).distrustsDevice());
    }

    public static Opinion opinion(OpinionQuestion asked, JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.OpinionResponse.class);
        OpinionQuestion echoed = new OpinionQuestion(body.suspect(), body.life().toModel());
        requireEcho(echoed.equals(asked), echoed.suspect + " " + echoed.life);
        return body.opinion();
    }

    public static JsonObject encode(PromiseQuestion question) {
        String image = question.record()
                .map(record -> RecordImage.write(record, writer(question.claim)))
                .filter(text -> text.length() <= PeerMessages.RECORD_MAX)
                .orElse(null);
        return write(
                new PeerMessages.PromiseRequest(VERSION, ClaimBody.of(question.claim), question.recordVersion, image));
    }

    public static PromiseQuestion promiseQuestion(JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.PromiseRequest.class);
        Claim claim = body.claim().toModel();
        Optional<CellRecord> record =
                Optional.ofNullable(body.record()).flatMap(image -> RecordImage.read(image, writer(claim)));
        if (body.record() != null && record.isEmpty()) {
            throw new MalformedJson("field 'record' must be a record that the claimer wrote");
        }
        return new PromiseQuestion(claim, body.recordVersion(), record);
    }

    private static UUID writer(Claim claim) {
        return claim.claimerIncarnation().bootId();
    }

    public static JsonObject encode(PromiseQuestion question, PromiseAnswer answer) {
        return write(new PeerMessages.PromiseResponse(
                VERSION,
                question.claim.token().value(),
                question.recordVersion,
                answer.kind(),
                answer.ageNs(),
                answer.epoch(),
                answer.terms().map(shown -> TermsBody.of(shown.terms())).orElse(null),
                answer.terms().map(ShownTerms::sequence).orElse(null)));
    }

    public static PromiseAnswer promiseAnswer(PromiseQuestion asked, JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.PromiseResponse.class);
        requireEcho(
                body.token() == asked.claim.token().value() && body.recordVersion() == asked.recordVersion,
                "token " + body.token());
        Optional<ShownTerms> terms = Optional.empty();
        if (body.terms() != null) {
            if (body.shown() == null) {
                throw new MalformedJson("field 'shown' is missing");
            }
            terms = Optional.of(new ShownTerms(body.shown(), body.terms().toModel()));
        }
        return new PromiseAnswer(body.answer(), body.ageNs(), terms, body.epoch());
    }

    public static JsonObject encode(ShellQuestion asked) {
        return write(new PeerMessages.ShellRequest(
                VERSION, ClaimBody.of(asked.claim), asked.recordVersion, asked.attempt, asked.echo, asked.waitNs));
    }

    public static ShellQuestion shellQuestion(JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.ShellRequest.class);
        return new ShellQuestion(
                body.claim().toModel(), body.recordVersion(), body.attempt(), body.echo(), body.waitNs());
    }

    public static JsonObject encode(ShellQuestion question, ShellAnswer answer) {
        return write(new PeerMessages.ShellResponse(
                VERSION,
                question.claim.token().value(),
                question.attempt,
                question.echo,
                answer.kind(),
                answer.verdict(),
                answer.detail(),
                new TreeSet<>(answer.ended())));
    }

    public static ShellAnswer shellAnswer(ShellQuestion asked, JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.ShellResponse.class);
        requireEcho(
                body.token() == asked.claim.token().value()
                        && body.attempt() == asked.attempt
                        && body.echo() == asked.echo,
                "attempt " + body.attempt() + " of token " + body.token());
        return new ShellAnswer(body.answer(), body.verdict(), body.detail(), body.ended());
    }

    /** "Can you use this storage now?" */
    public static JsonObject encode(StorageId storage) {
        return write(new PeerMessages.StorageRequest(VERSION, storage));
    }

    public static StorageId storageQuestion(JsonObject json) throws MalformedJson {
        return read(json, PeerMessages.StorageRequest.class).storage();
    }

    public static JsonObject encode(StorageId storage, boolean usable) {
        return write(new PeerMessages.StorageResponse(VERSION, storage, usable));
    }

    public static boolean usable(StorageId asked, JsonObject json) throws MalformedJson {
        var body = read(json, PeerMessages.StorageResponse.class);
        requireEcho(body.storage().equals(asked), "storage " + body.storage());
        return body.usable();
    }

    private static void requireEcho(boolean same, String about) throws MalformedJson {
        if (!same) {
            throw new MalformedJson("it answers another question, about " + about);
        }
    }

    static JsonObject write(Record message) {
        return new JsonObject(Messages.toMap(message));
    }
}
