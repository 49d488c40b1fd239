package io.quorumfence.agent.peer;

import static io.quorumfence.agent.peer.PeerJson.VERSION;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.Function;

/**
 * Turns a peer's {@link Question} into an observation for this core, and the reply into JSON. Pure; any thread.
 *
 * @param question what to ask the core
 * @param answer words the core's reply for the peer; empty when the reply does not belong to the question
 */
public record Exchange(
        Function<ReplyId, RequestObservation> question, Function<ReplyCommand, Optional<Record>> answer) {

    /** @param withDevice whether the asker can read the field about the fence device */
    public static Exchange opinion(HostId asker, JsonObject body, boolean withDevice) throws MalformedJson {
        var asked = PeerJson.read(body, PeerMessages.OpinionRequest.class);
        return new Exchange(
                id -> new RequestObservation.OpinionAsked(
                        id, asker, asked.suspect(), asked.life().toModel()),
                to(
                        ReplyCommand.ReplyOpinion.class,
                        reply -> new PeerMessages.OpinionResponse(
                                VERSION,
                                asked.suspect(),
                                asked.life(),
                                reply.opinion(),
                                withDevice && reply.distrustsDevice() ? true : null)));
    }

    public static Exchange promise(HostId asker, JsonObject body) throws MalformedJson {
        var asked = PeerJson.read(body, PeerMessages.PromiseRequest.class);
        Claim claim = asked.claim().toModel();
        Optional<CellRecord> record = Optional.ofNullable(asked.record())
                .flatMap(image ->
                        RecordImage.read(image, claim.claimerIncarnation().bootId()));
        if (asked.record() != null && record.isEmpty()) {
            throw new MalformedJson("field 'record' must be a record that the claimer wrote");
        }
        return new Exchange(
                id -> new RequestObservation.PromiseAsked(id, asker, claim, asked.recordVersion(), record),
                to(ReplyCommand.ReplyPromise.class, reply -> asked.response(reply.answer())));
    }

    public static Exchange shell(HostId asker, JsonObject body) throws MalformedJson {
        var asked = PeerJson.read(body, PeerMessages.ShellRequest.class);
        Claim claim = asked.claim().toModel();
        return new Exchange(
                id -> new RequestObservation.ShellAsked(
                        id, asker, asked.attempt(), claim, asked.recordVersion(), asked.echo(), asked.waitNs()),
                to(ReplyCommand.ReplyShell.class, reply -> asked.response(reply.answer())));
    }

    public static Exchange storage(HostId asker, JsonObject body) throws MalformedJson {
        StorageId storage =
                PeerJson.read(body, PeerMessages.StorageRequest.class).storage();
        return new Exchange(
                id -> new RequestObservation.StorageAsked(id, asker, storage),
                to(
                        ReplyCommand.ReplyStorage.class,
                        reply -> new PeerMessages.StorageResponse(VERSION, storage, reply.usable())));
    }

    private static <R> Function<ReplyCommand, Optional<Record>> to(Class<R> type, Function<R, Record> response) {
        return reply ->
                Optional.of(reply).filter(type::isInstance).map(type::cast).map(response);
    }
}
