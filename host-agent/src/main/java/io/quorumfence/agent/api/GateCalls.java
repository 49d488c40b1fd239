package io.quorumfence.agent.api;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.Rung;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/** The gate's calls: what their bodies mean, and how the core's replies read. Pure; any thread. */
final class GateCalls {
    private GateCalls() {}

    static RequestObservation absence(ReplyId reply, String vm, JsonObject body) throws MalformedJson {
        read(body, AgentRequests.Absence.class);
        return new RequestObservation.AbsenceAsked(reply, vmInPath(vm));
    }

    /** Answered without a quorum: whoever switches the reaction off may have lost it. */
    static RequestObservation reaction(ReplyId reply, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Reaction.class);
        return new RequestObservation.ReactionAsked(reply, asked.on(), asked.by());
    }

    static Optional<Answer> reaction(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyReaction done
                ? answer(
                        200,
                        new AgentResponses.Reaction(done.on(), done.inForce().word(), done.owed(), done.kept()))
                : Optional.empty();
    }

    static RequestObservation hold(ReplyId reply, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Hold.class);
        return new RequestObservation.HoldAsked(reply, asked.forMs(), asked.by());
    }

    static Optional<Answer> hold(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyHold ? answer(200, new AgentResponses.Hold(true)) : Optional.empty();
    }

    static RequestObservation grant(ReplyId reply, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Grant.class);
        return new RequestObservation.GrantAsked(
                reply,
                asked.requestId(),
                asked.vm(),
                asked.lastHost(),
                asked.destination(),
                basis(asked.basis()),
                asked.ttlMs());
    }

    /** The questions of a batch; one that is malformed is answered by itself. */
    static List<Waiting.Question> grants(JsonObject body) throws MalformedJson {
        return read(body, AgentRequests.GrantBatch.class).permits().stream()
                .map(permit -> (Waiting.Question) reply -> grant(reply, new JsonObject(permit)))
                .toList();
    }

    static RequestObservation redeem(ReplyId reply, String permit, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Redeem.class);
        return new RequestObservation.RedeemAsked(reply, permitInPath(permit), asked.vm());
    }

    static RequestObservation end(ReplyId reply, String permit, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.End.class);
        return new RequestObservation.EndAsked(reply, permitInPath(permit), Boolean.TRUE.equals(asked.idle()));
    }

    static RequestObservation release(ReplyId reply, String caller, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Release.class);
        return new RequestObservation.ReleaseAsked(reply, caller, asked.by(), asked.why());
    }

    static RequestObservation confirmDead(ReplyId reply, String caller, String host, JsonObject body)
            throws MalformedJson {
        var asked = read(body, AgentRequests.ConfirmDead.class);
        return new RequestObservation.ConfirmDeadAsked(
                reply,
                caller,
                asked.by(),
                asked.why(),
                repeated(host, asked.host()),
                new Incarnation(asked.counter(), asked.bootId()),
                Boolean.TRUE.equals(asked.overrideStorm()));
    }

    static RequestObservation fence(ReplyId reply, String host, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Fence.class);
        return new RequestObservation.FenceAsked(reply, repeated(host, asked.host()), asked.by(), asked.why());
    }

    static RequestObservation deviceTrust(ReplyId reply, String host, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.DeviceTrust.class);
        return new RequestObservation.DeviceTrustAsked(reply, hostInPath(host), asked.by(), asked.why());
    }

    static Optional<Answer> deviceTrust(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyDeviceTrust done
                ? answer(200, new AgentResponses.DeviceTrust(done.host(), done.wasDistrusted()))
                : Optional.empty();
    }

    static Optional<Answer> confirmed(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyConfirmed taken
                ? answer(
                        202,
                        new AgentResponses.Confirmed(taken.host(), taken.life().counter()))
                : Optional.empty();
    }

    static RequestObservation vmClass(ReplyId reply, String caller, String vm, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.VmClass.class);
        return new RequestObservation.ClassAsked(
                reply, caller, vmInPath(vm), asked.vmClass().equals("ignore"), asked.by(), asked.why());
    }

    static Optional<Answer> classed(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyClass now
                ? answer(200, new AgentResponses.VmClass(now.vm(), now.vmClass(), now.awaited()))
                : Optional.empty();
    }

    static RequestObservation siblings(ReplyId reply, String suspect, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Siblings.class);
        return new RequestObservation.SiblingsNamed(reply, repeated(suspect, asked.host()), asked.siblings());
    }

    static Optional<Answer> siblings(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplySiblings taken
                ? answer(200, new AgentResponses.Siblings(taken.suspect()))
                : Optional.empty();
    }

    static RequestObservation member(ReplyId reply, String caller, String host, JsonObject body) throws MalformedJson {
        var asked = read(body, AgentRequests.Member.class);
        boolean add = asked.wish().equals("add");
        boolean off = Boolean.TRUE.equals(asked.off());
        if (off && add) {
            throw new MalformedJson("field 'off' goes with wish remove, not 'add'");
        }
        return new RequestObservation.MemberAsked(reply, caller, hostInPath(host), add, off, asked.by(), asked.why());
    }

    static Optional<Answer> member(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyMember now
                ? answer(200, new AgentResponses.Member(now.host(), now.state(), now.hosts()))
                : Optional.empty();
    }

    static Optional<Answer> released(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyReleased released
                ? answer(200, new AgentResponses.Released(released.host(), true))
                : Optional.empty();
    }

    static Optional<Answer> absence(ReplyCommand reply) {
        if (!(reply instanceof ReplyCommand.ReplyAbsence said)) {
            return Optional.empty();
        }
        // Absent is said only from behind the start barrier; of the other answers nothing follows.
        boolean barrier = said.answer() == ReplyCommand.Absence.ABSENT;
        String word = said.answer().name().toLowerCase(Locale.ROOT);
        Incarnation life = said.life();
        return answer(
                200,
                new AgentResponses.Absence(
                        said.vm(), said.host(), life.counter(), life.bootId(), word, said.detail(), barrier));
    }

    static Optional<Answer> granted(ReplyCommand reply) {
        return permit(201, reply);
    }

    static Optional<Answer> changed(ReplyCommand reply) {
        return permit(200, reply);
    }

    /** The end of a redeemed permit was taken, and waits for a list without its VM. Whoever asks again learns of it. */
    static Optional<Answer> ending(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyRefused later
                        && later.retryable()
                        && StartRefusal.PERMIT_REDEEMED.is(later.code())
                ? answer(202, new AgentResponses.Problem(null, null, null, later.code(), later.detail(), true))
                : Optional.empty();
    }

    static Optional<Answer> record(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyRecord read
                ? answer(200, new AgentResponses.RecordVersion(read.version()))
                : Optional.empty();
    }

    private static Optional<Answer> permit(int status, ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyPermit given
                ? answer(status, new AgentResponses.Decided(AgentResponses.PermitBody.of(given.permit())))
                : Optional.empty();
    }

    private static PermitBasis basis(AgentRequests.Basis basis) {
        if (basis instanceof AgentRequests.HostSays said) {
            Rung rung = said.rung() == null ? Rung.HOST_SAYS : Rung.ofCode(said.rung());
            return new PermitBasis.HostSays(said.host(), new Incarnation(said.counter(), said.bootId()), rung);
        }
        return new PermitBasis.ProvenClaim(new FenceToken(((AgentRequests.ProvenClaim) basis).token()));
    }

    static <T extends Record> T read(JsonObject body, Class<T> type) throws MalformedJson {
        try {
            return Messages.readRequest(Messages.parse(body.toBuffer().getBytes()), type);
        } catch (InvalidMessage e) {
            throw new MalformedJson(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<Answer> answer(int status, Record message) {
        return Optional.of(Answer.of(status, message));
    }

    private static HostId repeated(String inPath, HostId inBody) throws MalformedJson {
        if (!inBody.value().equals(inPath)) {
            throw new MalformedJson(
                    "field 'host' must repeat the host of the path, " + inPath + ", not '" + inBody + "'");
        }
        return inBody;
    }

    private static HostId hostInPath(String text) throws MalformedJson {
        try {
            return new HostId(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedJson("the host in the path: " + e.getMessage());
        }
    }

    private static VmId vmInPath(String text) throws MalformedJson {
        if (VmId.isUuid(text)) {
            return new VmId(UUID.fromString(text));
        }
        throw new MalformedJson("the VM in the path must be a UUID");
    }

    private static long permitInPath(String text) throws MalformedJson {
        if (text.matches("[1-9][0-9]{0,17}")) {
            return Long.parseLong(text);
        }
        throw new MalformedJson("the permit in the path must be a positive whole number");
    }
}
